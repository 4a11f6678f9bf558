"""Measures what replication costs and how soon it recovers: three local nodes, three replicas,
min.insync.replicas=2, acks=all; Moldau and Apache Kafka in turns.

    ./dev bench cluster [--quick] [--only PART]... [--side moldau|kafka] [--rounds N] [--gaps N]
                     [--docs] [--note TEXT]

Parts: load (throughput, latency, memory, CPU, and the bare pipeline to compare with), killed,
paused, stopped, rolled, cut (gaps between acknowledgements; cut needs root) and profile (where the
leader's CPU time goes; Moldau only, needs perf). The table goes to standard output, everything that
was measured to BUILD/bench/cluster.json; what --only or --side leaves out stays there as it was
measured before. All nodes end with this program; what they told before a failure is kept beside
that file.
"""

import sys

from bench.common import arguments
from bench.common.at_rest import start
from bench.common.comparison import Comparison
from bench.common.loads import Load, pipeline
from bench.common.report import REPLICATION, tell_failures
from bench.common.results import progress, write_docs
from bench.replication import gaps, profile_leader
from bench.replication.cluster_report import missed, section, table
from tests.harness import links
from tests.harness.apache_kafka import Kafka
from tests.harness.nodes import ALL

PORT = 22090
FAULTS = ("killed", "paused", "stopped", "rolled", "cut")
PARTS = ("load", *FAULTS, "profile")

# How often, (Moldau, Apache Kafka): there, a round takes half a minute or more.
ROUNDS = {"killed": (20, 5), "paused": (20, 3), "stopped": (20, 5), "rolled": (5, 2),
          "cut": (20, 3)}
QUICK_ROUNDS = {"killed": (3, 1), "paused": (1, 1), "stopped": (3, 1), "rolled": (1, 1),
                "cut": (3, 1)}


class Bench(Comparison):
    name, port = "cluster", PORT
    empty_result = {"rounds": [], "gaps": {}}

    def load(self, sides):
        """In turns, the first one alternating: a ratio is taken within its round."""
        seconds = 3 if self.options.quick else 6
        kept, self.result["rounds"] = self.result["rounds"], []
        for number in range(self.options.rounds):
            progress(f"round {number + 1} of {self.options.rounds}: the bare pipeline")
            # What --side leaves out is as it was before.
            found = kept[number] if number < len(kept) and self.options.side else {}
            self.result["rounds"].append(found)
            try:
                found["pipeline"] = pipeline(self.options.build / "moldau_pipeline",
                                             self.folder / "pipeline", seconds)
            except (OSError, RuntimeError) as error:
                self.result["failed"]["the bare pipeline"] = str(error)
            for nodes in sides if number % 2 == 0 else sides[::-1]:
                progress(f"round {number + 1} of {self.options.rounds}: {nodes.name}")
                own = found[nodes.name] = {}
                self.guarded(nodes, f"load, round {number + 1}", lambda nodes=nodes, own=own: Load(
                    nodes, self.options.build, seconds, progress).measure(own))

    def times(self, part, nodes):
        both = (QUICK_ROUNDS if self.options.quick else ROUNDS)[part]
        return self.options.gaps or both[isinstance(nodes, Kafka)]

    def fault(self, part, nodes):
        """So many rounds of one kind of fault; they stay measured if one fails."""
        fault = {"killed": lambda: gaps.Killed(nodes),
                 "paused": lambda: gaps.Paused(nodes, fixed=gaps.PAUSED_SECONDS,
                                               settings=gaps.REFRESHING),
                 "stopped": lambda: gaps.Stopped(nodes),
                 "rolled": lambda: gaps.Rolled(nodes),
                 "cut": lambda: gaps.Cut(nodes, nodes.network, watch=6.0)}[part]()
        count = self.times(part, nodes)
        progress(f"{nodes.name}: {part}, {count} rounds")
        start(nodes)
        done = []
        for number in range(count):
            try:
                done.append(gaps.once(fault, number, f"{part}-{number}",
                                      self.options.build / "moldau_load"))
            finally:
                if done:
                    self.result["gaps"].setdefault(nodes.name, {})[part] = gaps.summary(done)
                    self.save()
            last = done[-1]
            progress(f"  {number + 1}: longest {max(last['gaps_ms']):.0f} ms, on return "
                     f"{max(last['return_ms']):.0f} ms, {last['errors']} errors, took {last['strike_s']:.1f} s"
                     f"{'' if last['recovered'] else ', NOT RECOVERED'}")

    def faults(self, nodes):
        for part in FAULTS:
            if not self.wants(part):
                continue
            if part != "cut":
                self.guarded(nodes, part, lambda part=part: self.fault(part, nodes))
            elif links.possible():
                with links.Network(ALL) as nodes.network:
                    self.guarded(nodes, part, lambda: self.fault("cut", nodes))
                nodes.network = None
            else:
                progress("cut: not measured: it needs root, ip and iptables")

    def profile(self, nodes):
        self.result["profile"] = profile_leader.measure(
            nodes, self.options.build, self.folder, 4 if self.options.quick else 10, progress)

    def run(self):
        sides = self.sides()
        if self.wants("load"):
            self.load(sides)
        for nodes in sides:
            self.faults(nodes)
        if self.wants("profile") and self.options.side != "kafka":
            self.guarded(sides[0], "profile", lambda: self.profile(sides[0]))
        return self.result


def main():
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--rounds", type=int, help="of the load; default: 3, or 1 with --quick")
    parser.add_argument("--gaps", type=int, help="of each fault, instead of the default of each side")
    options = arguments.read(parser)
    result = Bench(options).run()
    print(table(result))
    print("\n" + "\n".join(missed(result)))
    if options.docs:
        write_docs("cluster", REPLICATION, section(result, "./dev bench cluster"), result)
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())

"""Measures the controllers of three local nodes, Moldau's and Apache Kafka's, one after the other.

    ./dev bench controller [--quick] [--only PART]... [--side moldau|kafka] [--load-minutes N]
                        [--docs] [--note TEXT]

Parts: rest (start, idle), controller_killed, broker_killed, broker_paused, many (10,000 partitions),
image (its memory) and load (false fencing at full CPU load), both Moldau only. The table goes to standard output, everything
that was measured to BUILD/bench/controller.json; what --only or --side leaves out stays there as it
was measured before. All nodes end with this program; what they told before a failure is kept
beside that file.
"""

import functools
import json
import subprocess
import sys

from bench.common import arguments, at_rest
from bench.common.comparison import Comparison
from bench.common.report import CONTROLLERS, tell_failures
from bench.common.results import progress, write_docs
from bench.controller import many_partitions
from bench.controller.controller_report import percentiles, rounds_text, section, table
from tests.harness.apache_kafka import Kafka
from tests.harness.nodes import Moldau
from tests.support import kills

PARTS = ("rest", "controller_killed", "broker_killed", "broker_paused", "many", "image", "load")

# How often, (Moldau, Apache Kafka): a round of Kafka's takes its session of 9 s and a start of it.
ROUNDS = {"controller_killed": (50, 5), "broker_killed": (50, 5), "broker_paused": (10, 3)}
QUICK_ROUNDS = {"controller_killed": (5, 2), "broker_killed": (5, 2), "broker_paused": (2, 1)}
# How long after a kill the survivors are watched: a session and some.
WATCH_SECONDS = {Moldau.name: 3.5, Kafka.name: 9.5}


class Bench(Comparison):
    name, port = "controller", 21790
    empty_result = {"figures": {}}

    def rounds(self, part, nodes):
        both = (QUICK_ROUNDS if self.options.quick else ROUNDS)[part]
        return both[isinstance(nodes, Kafka)]

    def repeated(self, part, nodes, once):
        """once(number) so many times; its times, or (time, fenced) pairs."""
        progress(f"{nodes.name}: {part}, {self.rounds(part, nodes)} rounds")
        found = []
        for number in range(self.rounds(part, nodes)):
            found.append(once(number))
            progress(f"  {number + 1}: {found[-1]:.0f} ms")
        return percentiles(found)

    def killed_controllers(self, nodes):
        fenced = []

        def once(number):
            took, count = kills.controller_killed(nodes, number, WATCH_SECONDS[nodes.name])
            fenced.append(count)
            if count:
                progress(f"  {count} of the survivors fenced")
            return took
        return {**self.repeated("controller_killed", nodes, once), "fenced": sum(fenced)}

    def image(self):
        """What 10,000 partitions take, at most: in one topic, in 100, in one each."""
        told = subprocess.run([self.options.build / "decisions_bench", "--benchmark_format=json",
                               "--benchmark_filter=^memory/"], capture_output=True, check=True)
        found = json.loads(told.stdout)["benchmarks"]
        return {"kib_per_partition": max(one["bytes_per_partition"] for one in found) / 1024}

    def measure(self, nodes, out):
        progress(f"{nodes.name}: start, and at rest")
        start_s = at_rest.start(nodes)
        if self.wants("rest"):
            out["rest"] = {"start_s": start_s,
                           **at_rest.idle(nodes, 10 if self.options.quick else 30)}
        if self.wants("controller_killed"):
            out["controller_killed"] = self.killed_controllers(nodes)
        if self.wants("broker_killed"):
            out["broker_killed"] = self.repeated(
                "broker_killed", nodes,
                lambda number: kills.broker_lost(nodes, number, nodes.kill, nodes.start))
        if self.wants("broker_paused"):
            out["broker_paused"] = self.repeated(
                "broker_paused", nodes,
                lambda number: kills.broker_lost(nodes, number, nodes.pause, nodes.resume))
        if self.wants("many"):
            at_rest.start(nodes)
            many_partitions.measure(nodes, progress, out.setdefault("many", {}))
        if self.wants("image") and isinstance(nodes, Moldau):
            out["image"] = self.image()
        if self.wants("load") and isinstance(nodes, Moldau):
            at_rest.start(nodes)
            minutes = self.options.load_minutes
            progress(f"{nodes.name}: {minutes:g} minutes at full load")
            out["load"] = at_rest.under_load(nodes, self.options.build / "moldau_load", minutes,
                                             progress)

    def run(self):
        for nodes in self.sides():
            figures = self.result["figures"].setdefault(nodes.name, {})
            self.guarded(nodes, "controllers", functools.partial(self.measure, nodes, figures))
        return self.result


def main():
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--load-minutes", type=float, help="default: 10, or 1 with --quick")
    options = arguments.read(parser)
    options.load_minutes = options.load_minutes or (1 if options.quick else 10)
    result = Bench(options).run()
    print(table(result))
    print("\n" + "\n".join(rounds_text(result, side) for side in result["figures"]))
    if options.docs:
        write_docs("controller", CONTROLLERS, section(result, "./dev bench controller"), result)
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())

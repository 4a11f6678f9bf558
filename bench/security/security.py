"""Measures the cost of security: three local nodes with TLS, log-ins, ACLs and quotas, compared with open ones.
Alternates between Moldau and Apache Kafka.

    ./dev bench security [--quick] [--only PART]... [--side moldau|kafka] [--rounds N] [--docs] [--note TEXT]

Parts: load (produce, consume, handshakes and log-ins) and rights (ACL checks, Moldau only). The table goes to standard
output, and all measurements to BUILD/bench/security.json, even if the run is interrupted. That file keeps earlier
results for anything that --only or --side leaves out. All nodes stop when this program exits; after a failure their
logs are kept beside that file.
"""

import concurrent.futures
import json
import subprocess
import sys
import time
from typing import Any

from bench.common import arguments
from bench.common.at_rest import start
from bench.common.comparison import Comparison
from bench.common.loads import DURABILITY, RATE_MB_S, TOPIC, Load
from bench.common.report import SECURITY, tell_failures
from bench.common.results import STARTED, progress, write_docs
from bench.security.secured import Security
from bench.security.security_report import section, table
from tests.harness.nodes import Nodes

PARTS = ("load", "rights")
RECONNECTING_CLIENTS = 8
MAX_SECONDS = 12 * 60  # a round that would end later is skipped

Figures = dict[str, float]


class Bench(Comparison):
    name, port = "security", 22390
    empty_result: dict[str, Any] = {part: {} for part in PARTS}

    def started(self, nodes: Nodes, security: Security | None) -> Load:
        """Starts a cluster and warms it up."""
        progress(f"{nodes.name}: starting three nodes, {'secured' if security else 'open'}")
        nodes.security = security
        start(nodes)
        if security:
            security.admit(nodes.addresses(), TOPIC)
        load = Load(nodes, self.options.build, 3 if self.options.quick else 6, progress)
        load.on_fresh(self.configs(nodes), "produce", "--seconds", load.seconds, "--warmup", 0)
        return load

    @staticmethod
    def configs(nodes: Nodes) -> list[str]:
        """Makes an acknowledgement mean the same on both sides, and keeps the disk out of the measurement."""
        return DURABILITY["cached"][nodes.name]

    def p99_ms(self, load: Load) -> float:
        found = load.on_fresh(self.configs(load.nodes), "produce", "--rate", RATE_MB_S, "--seconds", load.seconds * 2,
                              "--warmup", 2)
        return float(found["latency_us"]["p99"]) / 1000

    def opened(self, nodes: Nodes, out: Figures) -> None:
        out["open_p99_ms"] = self.p99_ms(self.started(nodes, None))
        progress(f"{nodes.name}: p99 of produce, open: {out['open_p99_ms']:.1f} ms")

    def secured(self, nodes: Nodes, out: Figures, security: Security) -> None:
        load = self.started(nodes, security)
        out["p99_ms"] = self.p99_ms(load)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            # The log-ins start a little before the other load, and end after it.
            logins = pool.submit(load.load, "logins", TOPIC, "--producers", RECONNECTING_CLIENTS, "--seconds",
                                 load.seconds * 2 + 2, "--warmup", 2)
            out["p99_meanwhile_ms"] = self.p99_ms(load)
            out["logins_s"] = logins.result()["records_per_s"]
        progress(f"{nodes.name}: p99 of produce, secured: {out['p99_ms']:.1f} ms, and {out['p99_meanwhile_ms']:.1f} ms "
                 f"beside {out['logins_s']:.0f} log-ins a second")
        handshakes = load.costed("handshakes", "--producers", RECONNECTING_CLIENTS, "--seconds", load.seconds,
                                 "--warmup", 0)
        out |= {"handshakes_s": handshakes["records_per_s"],
                "handshakes_cpu_s": handshakes["records"] / handshakes["cpu_s"]}
        load.make_topic(self.configs(nodes))
        for mode, more in (("produce", ["--seconds", load.seconds, "--warmup", 0]), ("consume", [])):
            found = load.costed(mode, *more)
            out |= {f"{mode}_mb_s": found["mb_per_s"],
                    f"{mode}_mb_cpu_s": found["mb_per_s"] * found["seconds"] / found["cpu_s"]}
        progress(f"{nodes.name}: {out['handshakes_s']:.0f} handshakes a second; MB a CPU second: produce "
                 f"{out['produce_mb_cpu_s']:.0f}, consume {out['consume_mb_cpu_s']:.0f}")

    def round(self, sides: list[Nodes], number: int, security: Security) -> None:
        """The order of the sides alternates between rounds. Each ratio is computed within a round."""
        for nodes in sides if number % 2 == 0 else sides[::-1]:
            out: Figures = {}
            self.result["load"].setdefault(nodes.name, []).append(out)
            for label, measure in (("open", lambda nodes=nodes, out=out: self.opened(nodes, out)),
                                   ("secured", lambda nodes=nodes, out=out: self.secured(nodes, out, security))):
                self.guarded(nodes, f"{label}, round {number + 1}", measure)

    def rights(self) -> None:
        """Measures an authorization check among 10,000 ACLs, for each shape of the ACLs."""
        process = subprocess.run([self.options.build / "rights_bench", "--benchmark_format=json",
                                  "--benchmark_filter=^decide/"], capture_output=True, check=True)
        self.result["rights"] = {benchmark["label"]: benchmark["cpu_time"]
                                 for benchmark in json.loads(process.stdout)["benchmarks"]}
        self.save()

    def run(self) -> dict[str, Any]:
        if self.wants("rights") and self.options.side != "kafka":
            self.rights()
        if not self.wants("load"):
            return self.result
        security = Security(self.options.build / "moldau", self.folder / "security-keys")
        sides = self.sides()
        for nodes in sides:
            self.result["load"].pop(nodes.name, None)
        began = time.monotonic()
        for number in range(self.options.rounds):
            now = time.monotonic()
            if number > 0 and now - STARTED + (now - began) / number > MAX_SECONDS:
                break
            self.round(sides, number, security)
        return self.result


def main() -> int:
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick; fewer if they take long")
    options = arguments.read(parser)
    result = Bench(options).run()
    print(table(result))
    if options.docs:
        write_docs("security", SECURITY, section(result), result)
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())

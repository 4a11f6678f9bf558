"""Measures transactions with Kafka's Java clients on three local nodes, alternating between Moldau and Kafka.

    ./dev bench transactions [--quick] [--only PART]... [--side moldau|kafka] [--rounds N] [--kills N]
                          [--docs] [--note TEXT]

Parts: load (transactions per second, commit latency, throughput), streams (Kafka Streams' word count with
exactly_once_v2) and killed (the longest wait for a commit when a broker is killed). The table goes to standard
output, and all measurements to BUILD/bench/transactions.json, even if the run is interrupted. That file keeps earlier
results for anything that --only or --side leaves out. All nodes stop when this program exits; after a failure their
logs are kept beside that file.
"""

import sys
import time
from collections.abc import Callable
from typing import Any

from bench.common import arguments
from bench.common.comparison import Comparison
from bench.common.report import TRANSACTIONS, tell_failures
from bench.common.results import STARTED, progress, write_docs
from bench.transactions.transaction_loads import install, killed, load, streams
from bench.transactions.transactions_report import section, table
from tests.harness.apache_kafka import Kafka
from tests.harness.nodes import Moldau, Nodes

PARTS = ("load", "streams", "killed")
# Apache Kafka gets fewer kills, because each takes it half a minute.
KILLS = {Moldau.name: 20, Kafka.name: 4}
QUICK_KILLS = {Moldau.name: 3, Kafka.name: 1}
LINES = 20_000
QUICK_LINES = 5_000
MAX_SECONDS = 14 * 60  # a round that would end later is skipped


class Bench(Comparison):
    name, port = "transactions", 22190
    empty_result: dict[str, Any] = {part: {} for part in PARTS}

    def measure(self, part: str, nodes: Nodes) -> None:
        """Runs one more round. Saves the results so far, even after a failure or an interruption."""
        out = self.result[part].setdefault(nodes.name, [])

        def report(text: str) -> None:
            progress(f"{nodes.name}: {text}")
        parts: dict[str, Callable[[], None]] = {
            "load": lambda: load(nodes, 3 if self.options.quick else 5, out[-1], report),
            "streams": lambda: streams(nodes, QUICK_LINES if self.options.quick else LINES,
                                             self.folder / "streams", out[-1], report),
            "killed": lambda: killed(nodes, self.kills(nodes), out, report)}
        if part != "killed":
            out.append({})
        try:
            with nodes:
                parts[part]()
        except Exception as error:  # the other parts are measured after any error
            self.record_failure(nodes, part, repr(error))
        finally:
            self.save()

    def kills(self, nodes: Nodes) -> int:
        return self.options.kills or (QUICK_KILLS if self.options.quick else KILLS)[nodes.name]

    def run(self) -> None:
        """Runs every part once, then further rounds as time allows. The order of the sides alternates between rounds;
        each ratio is computed within a round."""
        sides = self.sides()
        parts = self.options.only or PARTS
        for nodes in sides:
            for part in parts:
                self.result[part].pop(nodes.name, None)
        took: dict[str, float] = {}
        for number in range(self.options.rounds):
            for part in parts:
                began = time.monotonic()
                if number > 0 and (part == "killed" or began - STARTED + took[part] > MAX_SECONDS):
                    continue
                for nodes in sides if number % 2 == 0 else sides[::-1]:
                    progress(f"{nodes.name}: {part}, round {number + 1}")
                    self.measure(part, nodes)
                took[part] = time.monotonic() - began


def main() -> int:
    parser = arguments.parser(__doc__, PARTS)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick; fewer if they take long")
    parser.add_argument("--kills", type=int, help="instead of the default of each side")
    options = arguments.read(parser)
    install()
    bench = Bench(options)
    try:
        bench.run()
    finally:
        print("\n".join(table(bench.result)))
    if options.docs:
        write_docs("transactions", TRANSACTIONS, section(bench.result), bench.result)
    return tell_failures(bench.result["failed"])


if __name__ == "__main__":
    sys.exit(main())

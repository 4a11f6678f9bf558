"""Measures compaction on three local nodes: its speed, its cost, and how soon another coordinator has loaded the
offsets of many groups. Runs Moldau first, then Apache Kafka.

    ./dev bench compaction [--quick] [--only PART]... [--side moldau|kafka] [--docs] [--note TEXT]

Parts: cleaning and commits. The table goes to standard output, and all measurements to BUILD/bench/compaction.json,
even if the run is interrupted. That file keeps earlier results for anything that --only or --side leaves out. All nodes
stop when this program exits; after a failure their logs are kept beside that file.
"""

import sys
from typing import Any

from bench.common import arguments
from bench.common.brokers import ApacheKafka
from bench.common.report import COMPACTION, tell_failures
from bench.controller.controller import write_docs
from bench.replication import cluster
from bench.replication.cluster import progress
from bench.storage import commits
from bench.storage.cleaning import Cleaning
from bench.storage.compaction_report import section, table
from tests.harness.nodes import ALL, Nodes
from tests.support.kills import healthy

PARTS = ("cleaning", "commits")
# All groups have the same coordinator, and the cleaner starts promptly.
SETTINGS = """offsets.topic.num.partitions=1
log.cleaner.backoff.ms=1000
"""


def start(nodes: Nodes) -> None:
    nodes.make()
    for node in ALL:
        with open(nodes.properties(node), "a", encoding="utf-8") as file:
            file.write(SETTINGS)
    nodes.start()
    healthy(nodes)


class Bench(cluster.Bench):
    name, port = "compaction", 22290
    nothing: dict[str, Any] = {part: {} for part in PARTS}
    result: dict[str, Any]

    def measure(self, part: str, nodes: Nodes) -> None:
        out: dict[str, Any] = {}
        progress(f"{nodes.name}: starting three nodes")
        start(nodes)
        if part == "cleaning":
            Cleaning(nodes, self.options.build, self.options.quick, progress).measure(out)
        else:
            commits.measure(nodes, self.options.quick, progress, out)
        self.result[part][nodes.name] = out

    def run(self) -> dict[str, Any]:
        if self.options.side != "moldau":
            ApacheKafka.install(self.folder / "kafka" / "lib")
        for nodes in self.sides():
            self.result["versions"][nodes.name] = nodes.version()
            for part in filter(self.wants, PARTS):
                self.result[part].pop(nodes.name, None)
                self.guarded(nodes, part, lambda part=part, nodes=nodes: self.measure(part, nodes))
        return self.result


def main() -> int:
    options = arguments.read(arguments.parser(__doc__, PARTS))
    result = Bench(options).run()
    print(table(result))
    if options.docs:
        write_docs("compaction", COMPACTION, section(result), result)
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())

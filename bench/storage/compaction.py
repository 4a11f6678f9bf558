"""Measures compaction on three local nodes: its speed, its cost, and how soon another coordinator has loaded the
offsets of many groups. Runs Moldau first, then Apache Kafka.

    ./dev bench compaction [--quick] [--only PART]... [--side moldau|kafka] [--docs] [--note TEXT]

Parts: cleaning and commits. The table goes to standard output, and all measurements to BUILD/bench/compaction.json,
even if the run is interrupted. That file keeps earlier results for anything that --only or --side leaves out. All nodes
stop when this program exits; after a failure their logs are kept beside that file.
"""

import functools
import sys
from typing import Any

from bench.common import arguments
from bench.common.comparison import Comparison
from bench.common.report import COMPACTION, tell_failures
from bench.common.results import progress, write_docs
from bench.storage import commits
from bench.storage.cleaning import Cleaning
from bench.storage.compaction_report import section, table
from tests.harness.nodes import Nodes, healthy

PARTS = ("cleaning", "commits")
# All groups have the same coordinator, and the cleaner starts promptly.
SETTINGS = """offsets.topic.num.partitions=1
log.cleaner.backoff.ms=1000
"""


class Bench(Comparison):
    name, port = "compaction", 22290
    empty_result: dict[str, Any] = {part: {} for part in PARTS}

    def measure(self, part: str, nodes: Nodes) -> None:
        out: dict[str, Any] = {}
        progress(f"{nodes.name}: starting three nodes")
        nodes.make(SETTINGS)
        nodes.start()
        healthy(nodes)
        if part == "cleaning":
            Cleaning(nodes, self.options.build, self.options.quick, progress).measure(out)
        else:
            commits.measure(nodes, self.options.quick, progress, out)
        self.result[part][nodes.name] = out

    def run(self) -> dict[str, Any]:
        for nodes in self.sides():
            for part in filter(self.wants, PARTS):
                self.result[part].pop(nodes.name, None)
                self.guarded(nodes, part, functools.partial(self.measure, part, nodes))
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

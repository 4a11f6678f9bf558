"""Measures Moldau beside a warm Apache Kafka, and writes docs/benchmarks.md, its picture and its raw results.

    ./dev bench [--only SECTION]... [--system moldau|kafka] [--program FILE] [--quick] [-o json]
    ./dev bench --render [FILE]

A whole run takes at most 45 minutes and 30 GB of disk, and needs the machine to itself. A run that is narrowed or
shortened by any option prints its tables, and leaves the page alone. Every run saves its results to
BUILD/bench/benchmarks.json after each section. Exit code 1 if a measurement failed; the others are kept.
"""

import argparse
import json
import pathlib
import sys
import time
from collections.abc import Callable

from bench.common import arguments
from bench.common.machine_watch import cpu_ticks
from bench.common.results import progress, write_json
from bench.suite import durability, events, page, sections
from bench.suite.samples import CLIENTS, Result
from bench.suite.session import Session
from bench.suite.time_limit import finishes_within
from tests.harness import folders
from tests.harness.paths import ROOT
from tests.programs import java

# In the order in which they run, with their time limits in seconds. A section may use what earlier ones left over.
# The first five share their clusters. The last one's waits are the least predictable, and adapt to the time left.
SECTIONS: dict[str, tuple[Callable[[Session], None], int]] = {
    "events": (events.measure_events, 960),
    "durability": (durability.measure_durability, 720),
    "large": (sections.measure_large_batches, 180),
    "transactions": (sections.measure_transactions, 180),
    "failover": (sections.measure_failover, 120),
    "small": (sections.measure_small_batches, 100),
    "partitions": (events.measure_partitions, 410),
}
MAX_PARTIAL_RUN_SECONDS = 3600  # its options can make a section take any time
STEP_SECONDS, QUICK_STEP_SECONDS = 4, 1


def run_section(session: Session, name: str, seconds: float) -> None:
    progress(f"== {name} (at most {seconds:.0f} s)")
    session.section = name
    begin, (_, stolen, total) = time.monotonic(), cpu_ticks()
    with session.attempt("aborted"):
        if not finishes_within(seconds, lambda: SECTIONS[name][0](session)):
            session.record_failure(f"not finished within {seconds:.0f} s")
    _, stolen_now, total_now = cpu_ticks()
    session.result["sections"][name] = {"seconds": time.monotonic() - begin,
                                        "steal_percent": 100 * (stolen_now - stolen) / max(1, total_now - total)}


def measure(options: argparse.Namespace) -> Result:
    progress("installing Apache Kafka's jars and the Java load generator, if they are missing")
    java.install()
    session = Session(options)
    folders.wait_for_removals(session.folder)
    deadline = time.monotonic() + (MAX_PARTIAL_RUN_SECONDS if options.is_narrowed else 0)
    try:
        for name, (_, seconds) in SECTIONS.items():
            if name in options.only:
                deadline += seconds
                run_section(session, name, deadline - time.monotonic())
                write_json(session.folder / "benchmarks.json", session.result)
    finally:
        session.close()
    return session.result


def write_page(result: Result) -> None:
    from bench.suite import pictures  # only the page needs matplotlib

    write_json(ROOT / page.RAW_RESULTS, result)
    (ROOT / "docs/benchmarks.md").write_text(page.page(result), encoding="utf-8")
    pictures.draw_latency(result, ROOT / "docs" / page.PICTURE)
    progress("wrote docs/benchmarks.md")


def positive(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def read_options() -> argparse.Namespace:
    parser = arguments.base_parser(__doc__)
    parser.add_argument("--only", action="append", choices=SECTIONS, help="this section, repeatable")
    parser.add_argument("--system", "--side", choices=["moldau", "kafka"], help="only this system")
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE", help="default: BUILD/moldau")
    parser.add_argument("--client", action="append", choices=CLIENTS, help="only this client for events")
    parser.add_argument("--rate", action="append", type=positive, help="records a second for events, repeatable")
    parser.add_argument("--rounds", type=positive, help="default: 3, or 1 with --quick")
    parser.add_argument("--seconds", type=positive, help=f"of each measurement; default: {STEP_SECONDS}")
    parser.add_argument("--render", nargs="?", type=pathlib.Path, const=ROOT / page.RAW_RESULTS, metavar="FILE",
                        help=f"measure nothing, and write the page from these results; default: {page.RAW_RESULTS}")
    parser.add_argument("-o", "--output", choices=["table", "json"], default="table")
    options = arguments.read(parser)
    options.is_narrowed = any((options.only, options.system, options.client, options.rate, options.seconds,
                               options.quick, options.rounds != 3))
    options.only = options.only or list(SECTIONS)
    options.seconds = options.seconds or (QUICK_STEP_SECONDS if options.quick else STEP_SECONDS)
    options.program = (options.program or options.build / "moldau").resolve()
    if not (needed := options.render or options.program).is_file():
        parser.error(f"{needed} is not a file")
    if not options.render:
        arguments.require_java()
    return options


def main() -> int:
    options = read_options()
    if options.render:
        write_page(json.loads(options.render.read_text(encoding="utf-8")))
        return 0
    result = measure(options)
    if not options.is_narrowed:
        write_page(result)
    print(json.dumps(result, indent=1) if options.output == "json" else page.terminal_report(result))
    return 1 if result["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())

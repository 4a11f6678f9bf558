"""Runs the stages that have not passed yet on a clean checkout of HEAD, and writes docs/evidence.md.

Exit code 0: all selected stages have passed; 1: not all have.
"""

import argparse
import fcntl
import pathlib
import signal
import sys
import time
from collections.abc import Iterator, Sequence

from tests.harness import namespaces
from tests.harness.paths import ROOT
from tests.harness.waiting import poll
from tools.qualify import page
from tools.qualify.attempt import Attempt
from tools.qualify.results import Results, Status
from tools.qualify.revision import Revision
from tools.qualify.stages import STAGES, Network, Stage

FOLDER = "build/qualify"
PROGRESS_SECONDS = 60


def report(text: str) -> None:
    print(f"==> [{time.strftime('%T')}] {text}", flush=True)


def next_stage(pending: Sequence[Stage], running: Sequence[Stage]) -> Stage | None:
    ports_in_use = any(stage.network == Network.PORTS for stage in running)
    return next((stage for stage in pending if not (ports_in_use and stage.network == Network.PORTS)), None)


def attempts(pending: list[Stage], revision: Revision, jobs: int) -> Iterator[Attempt]:
    """Yields each once it is over. Each job has its own checkout, because every stage builds."""
    running: dict[int, Attempt] = {}
    try:
        while pending or running:
            for job in range(1, jobs + 1):
                if job not in running and (stage := next_stage(pending, [one.stage for one in running.values()])):
                    pending.remove(stage)
                    running[job] = Attempt(stage, revision, revision.root / FOLDER / str(job))
                    report(f"{stage.name}: started {stage.command} > {running[job].log}; {len(pending)} to follow")
            if ended := poll(lambda: [job for job in running if running[job].is_over()], PROGRESS_SECONDS, 0.01, 1):
                yield running.pop(ended[0])
                continue
            for attempt in running.values():
                last_line = attempt.output().rstrip().rpartition("\n")[2]
                report(f"{attempt.stage.name}, {attempt.minutes():.0f} min: {last_line[:120]}")
    finally:
        for attempt in running.values():
            attempt.stop()


def run_stages(pending: list[Stage], stages: Sequence[Stage], results: Results, jobs: int) -> None:
    folder = results.revision.root / FOLDER
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("./dev qualify already runs in this checkout: wait for it, or stop it and use --jobs 2")
        report(f"commit {results.revision.commit[:8]}, without uncommitted changes; stages to run: {len(pending)}")
        page.write(stages, results)
        for attempt in attempts(pending, results.revision, jobs):
            result = attempt.finish()
            results.record(attempt.stage, result)
            page.write(stages, results)
            if not result.passed:
                print(*attempt.output().splitlines()[-20:], sep="\n")
            report(f"{attempt.stage.name}: {results.status(attempt.stage)} after {result.seconds} s: {result.summary}")


def parse(arguments: Sequence[str], stages: Sequence[Stage]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev qualify", description=__doc__)
    parser.add_argument("--list", action="store_true", help="print each stage's status and command; run nothing")
    parser.add_argument("--only", nargs="+", action="extend", default=[], metavar="NAME",
                        help="the stages whose names begin with one of these")
    parser.add_argument("--again", action="store_true", help="also run the stages that have passed")
    parser.add_argument("--jobs", type=int, choices=(1, 2), default=1, help="stages that run side by side")
    options = parser.parse_args(arguments)
    for name in options.only:
        if not any(stage.name.startswith(name) for stage in stages):
            parser.error(f"there is no stage {name}; --list prints them")
    if options.jobs > 1 and (reason := namespaces.why_unavailable()):
        parser.error(f"leave out --jobs: {reason}")
    return options


def main(arguments: Sequence[str], root: pathlib.Path, stages: Sequence[Stage]) -> int:
    options = parse(arguments, stages)
    results = Results(Revision.head_of(root))
    selected = [stage for stage in stages if stage.name.startswith(tuple(options.only or [""]))]
    if not options.list:
        pending = [stage for stage in selected if options.again or results.status(stage) != Status.PASSED]
        run_stages(pending, stages, results, options.jobs)
    for stage in selected:
        print(f"{stage.name:23}{results.status(stage):9}{stage.command}")
    print(page.headline(stages, results))
    return int(any(results.status(stage) != Status.PASSED for stage in selected))


if __name__ == "__main__":
    # A shell's background jobs ignore SIGINT, which the stages would inherit.
    for signal_number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(signal_number, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:], ROOT, STAGES))
    except KeyboardInterrupt:
        report("interrupted; the same command resumes")
        sys.exit(130)

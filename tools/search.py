"""./dev search: runs every simulation on random seeds, which ./dev test never does. Exits 1 at the first failure."""

import argparse
import itertools
import os
import random
import subprocess
import sys
import time

from tests.harness.paths import RELEASE
from tests.runner.groups import programs

SEEDS_PER_RUN = 200


def main() -> int:
    simulations = {job.name.removesuffix("_sim"): job.command[0] for job in programs("sim", RELEASE)
                   if job.name.endswith("_sim")}
    parser = argparse.ArgumentParser(prog="./dev search", description=__doc__)
    parser.add_argument("--minutes", type=float, default=10, help="each simulation runs at least once (default: 10)")
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"only these: {', '.join(simulations)}")
    options = parser.parse_args()
    names = options.names or list(simulations)
    if unknown := [name for name in names if name not in simulations]:
        parser.error(f"there is no simulation {unknown[0]}; there are {', '.join(simulations)}")

    deadline = time.monotonic() + 60 * options.minutes
    for runs, name in enumerate(itertools.cycle(names)):
        if runs >= len(names) and time.monotonic() >= deadline:
            break
        first = random.randrange(1 << 52)
        seeds = f"{first}..{first + SEEDS_PER_RUN - 1}"
        print(f"./dev sim {name} --seeds {seeds}", flush=True)
        result = subprocess.run([simulations[name], "--seeds", seeds], env={**os.environ, "GTEST_BRIEF": "1"},
                                check=False)
        if result.returncode != 0:
            print(f"{name} failed. Fix the cause, and keep the seed as a test (docs/testing.md).", file=sys.stderr)
            return 1
    print(f"no failure in {runs * SEEDS_PER_RUN} seeds")
    return 0


if __name__ == "__main__":
    sys.exit(main())

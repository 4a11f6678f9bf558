"""Finds a seed for each mutant of a simulation that its old seed no longer notices, and rewrites mutants.txt.

Exit code 0: every mutant is noticed; 1: some are not, and the output says why.
"""

import argparse
import pathlib
import re
import subprocess
import sys
from collections.abc import Sequence

from tests.harness.paths import RELEASE, ROOT

GROUPS = {"group_mutants_test": "services/groups"}
# By simulation: the programs that test its mutants, each with the folder that has their mutants/mutants.txt.
PROGRAMS = {
    "balancer": {"balancer_mutants_test": "controller/balancer"},
    "cleaner": {"cleaner_mutants_test": "storage/cleaner"},
    "cluster": {"cluster_mutants_test": "tests/cluster_sim"},
    "consumer_group": GROUPS,
    "group": GROUPS,
    "links": {"links_sim": "controller/sim/links"},
    "raft": {"raft_mutants_test": "controller/raft"},
    "registry": {"registry_mutants_test": "services/registry/sim"},
    "replica": {"replica_mutants_test": "tests/replication", "election_mutants_test": "tests/replication/elections"},
    "share": {"share_mutants_test": "services/share"},
    "share_group": GROUPS,
    "transaction": {"transaction_mutants_test": "services/transactions"},
}
FOUND = re.compile(r"mutant (\S+): seed (\d+)\n")


def with_seed(text: str, name: str, seed: str) -> str:
    """Returns the text of a mutants.txt in which this mutant has this seed. A new mutant has no seed line yet."""
    def replace(entry: re.Match[str]) -> str:
        rewritten, count = re.subn(r"^seed .*$", f"seed {seed}", entry[0], flags=re.MULTILINE)
        return rewritten if count else f"{entry[0]}\nseed {seed}"
    return re.sub(rf"^name {re.escape(name)}$(?:\n(?:#.*\n)*(?!name )\w.*)*", replace, text, flags=re.MULTILINE)


def reseed(command: Sequence[str], mutants: pathlib.Path) -> bool:
    """Stores each seed as soon as it is found, so that an interrupted search keeps its results."""
    kept = changed = 0
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as program:
        for line in program.stdout or ():
            if not (found := FOUND.fullmatch(line)):
                print(line, end="", flush=True)
                continue
            old = mutants.read_text(encoding="utf-8")
            if (new := with_seed(old, found[1], found[2])) == old:
                kept += 1
                continue
            mutants.write_text(new, encoding="utf-8")
            changed += 1
            print(f"{found[1]}: new seed {found[2]}", flush=True)
    print(f"{mutants}: {kept} seeds kept, {changed} changed", flush=True)
    return program.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev sim", description=__doc__)
    parser.add_argument("name", metavar="NAME", choices=PROGRAMS, help=f"one with mutants: {', '.join(PROGRAMS)}")
    parser.add_argument("--reseed", action="store_true", required=True)
    parser.add_argument("--seeds", metavar="A..B", action="append", default=[], help="search only these")
    options = parser.parse_args()
    programs = PROGRAMS[options.name]
    if subprocess.run([ROOT / "dev", "build", "release", *programs], check=False).returncode != 0:
        return 1
    arguments = ["--gtest_filter=*Mutants*", "--gtest_brief=1", "--reseed",
                 *(word for seeds in options.seeds for word in ("--seeds", seeds))]
    return int(not all([reseed([str(RELEASE / program), *arguments], ROOT / folder / "mutants/mutants.txt")
                        for program, folder in programs.items()]))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)

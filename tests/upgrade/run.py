"""./dev upgrade: three brokers of an older version become today's, one by one, under load.

    ./dev upgrade 74dc65d                  from a commit or tag, which is built first
    ./dev upgrade --program FILE           from a program that is there
    ./dev upgrade 5539d943 --secure        with TLS, SCRAM users, ACLs and quotas, which the first release lacks

Between two steps both versions serve side by side, lead each other's partitions and controllers, and
are killed; one broker goes back to the older version and forward again; in the end the metadata level is
raised. Exit code 0: nothing is wrong; 1: something is, and it is named; 2: a step had no effect.
"""

import argparse
import os
import pathlib
import sys
import time

from tests.harness.paths import BINARY
from tests.upgrade import faults, level, release, session
from tests.upgrade.lab import ALL, PATIENCE_SECONDS, Broken, Invalid

FIRST_RELEASE = "74dc65d"


def parse() -> argparse.Namespace:
    parser = session.parser((__doc__ or "").splitlines()[0])
    parser.add_argument("version", metavar="FROM", nargs="?", default=FIRST_RELEASE,
                        help="the older version: a commit or tag (default: %(default)s)")
    parser.add_argument("--program", type=pathlib.Path, help="the older version's program, built already")
    parser.add_argument("--seconds", type=float, default=10,
                        help="of load on each mixture of versions, beside the faults")
    return parser.parse_args()


class Upgrade(session.Session):
    def replace(self, broker: int, program: pathlib.Path) -> None:
        """The broker stops in order, and goes on as the other version."""
        began = time.monotonic()
        self.say(f"broker {broker} becomes the {self.name_of(program)} version")
        self.lab.programs[broker] = program
        self.lab.restart_broker(broker)
        runs = pathlib.Path(os.readlink(f"/proc/{self.lab.pid(broker)}/exe"))
        if not runs.samefile(program):
            raise Invalid(f"broker {broker} runs {runs}")
        settled = self.lab.settle()
        self.lab.wait_for_progress()
        self.windows.append((f"to the {self.name_of(program)} version", began, time.monotonic()))
        self.say(f"    all well {settled:.1f} s after it served")
        self.check_access()

    def name_of(self, program: pathlib.Path) -> str:
        return "older" if program == self.options.program else "new"

    def lead(self, version: str) -> None:
        """A controller of that version leads, partitions move, and it is killed."""
        leader = self.chance.choice([b for b in ALL if self.name_of(self.lab.programs[b]) == version])
        self.lab.admin("controller", "transfer", leader)
        self.say(f"broker {leader}, of the {version} version, is the active controller")
        self.lab.settle()
        self.apply(faults.Reassign(self.lab, self.chance))
        self.lab.settle()
        if self.lab.controller() != leader:
            raise Invalid(f"broker {leader} did not stay the active controller")
        self.apply(faults.KillController(self.lab, self.chance))
        self.lab.settle()

    def serve_mixed(self) -> None:
        for version in ("older", "new"):
            self.lead(version)
        time.sleep(self.options.seconds)

    def refuse_level(self) -> None:
        """While a broker of the older version is there, no level that it does not know."""
        try:
            with self.connect_to_new() as connection:
                now, highest = level.levels(connection)
                if highest == now:
                    return
                level.set_level(connection, highest)
        except level.Refused as why:
            self.say(f"metadata level {highest} is refused: {why}")
        else:
            raise Broken(f"metadata level {highest} was taken with a broker of the older version")

    def raise_level(self) -> None:
        """To the highest that the new version knows; every broker then starts once more with what is written."""
        with self.connect_to_new() as connection:
            now, highest = level.levels(connection)
            if highest > now:
                level.set_level(connection, highest)
        self.say(f"metadata level {now} becomes {highest}" if highest > now else
                 f"metadata level {now} is the highest")
        self.apply(faults.RollingRestart(self.lab, self.chance))

    def transact(self) -> None:
        """The older version served no transactions. A load that has some must now be as safe as the first."""
        self.lab.admin("cluster", "features", "upgrade")
        first = self.lab.workload
        self.lab.add_transactions()
        self.lab.create_topic("upgraded", 1)
        folder = self.lab.folder / "transactions"
        folder.mkdir()
        try:
            self.lab.start_workload(folder, ["upgraded"], "--members", 0)
            self.apply(faults.Kill(self.lab, self.chance))
            time.sleep(self.options.seconds)
            if not self.lab.workload.end(5 * PATIENCE_SECONDS):
                raise Broken("the load with transactions could not read everything")
            verdict = self.lab.check()
            self.say(f"{verdict['transactions']['committed']} transactions committed")
            if not verdict["good"]:
                self.tell(verdict)
                raise Broken("transactions after the upgrade have anomalies")
        finally:
            if self.lab.workload is not first:
                self.lab.workload.close()
            self.lab.workload, self.lab.transactions = first, False

    def connect_to_new(self) -> level.Connection:
        """To a broker that runs the new version."""
        broker = next(b for b in ALL if self.name_of(self.lab.programs[b]) == "new")
        return self.lab.cluster.connect(broker)

    def act(self) -> None:
        older, new = self.options.program, pathlib.Path(BINARY)
        first, second, third = self.chance.sample(ALL, len(ALL))
        self.replace(first, new)
        self.serve_mixed()
        self.replace(second, new)
        self.serve_mixed()
        self.replace(second, older)
        self.replace(second, new)
        self.refuse_level()
        self.replace(third, new)
        self.raise_level()
        if not self.lab.transactions:  # the load had none so far
            self.transact()


def main() -> int:
    options = parse()
    try:
        options.program = options.program or release.built_from(options.version)
    except release.Unavailable as why:
        print(f"./dev upgrade: {why}", file=sys.stderr)
        return session.INVALID
    return session.run(Upgrade, options)


if __name__ == "__main__":
    sys.exit(main())

"""A cluster under load, from its start to a verdict."""

import argparse
import json
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from typing import Any

from tests.upgrade import faults
from tests.upgrade.access import Access
from tests.upgrade.lab import ALL, PATIENCE_SECONDS, Broken, Invalid, Lab

GOOD, BAD, INVALID = 0, 1, 2

Verdict = dict[str, Any]


def parser(about: str) -> argparse.ArgumentParser:
    """What every session can be asked for."""
    out = argparse.ArgumentParser(description=about)
    out.add_argument("--seed", type=int, default=random.SystemRandom().getrandbits(31))
    out.add_argument("--replicas", type=int, default=3, choices=[1, 2, 3])
    out.add_argument("--acks", default="all", choices=["all", "1"])
    out.add_argument("--rate", type=int, default=600, help="values a second")
    out.add_argument("--no-churn", dest="churn", action="store_false",
                     help="no topics that come and go")
    out.add_argument("--no-transactions", dest="transactions", action="store_false",
                     help="neither transactions nor compacted topics")
    out.add_argument("--no-ends", dest="ends", action="store_false",
                     help="nobody asks for the ends of partitions")
    out.add_argument("--secure", action="store_true", help="with TLS, SCRAM users, ACLs, quotas and a deleted first user")
    out.add_argument("--retention-bytes", type=int, help="what a partition keeps; by default everything")
    out.add_argument("--set", action="append", default=[], help="key=value for every broker")
    out.add_argument("--keep", help="the folder for everything, kept whatever happens")
    return out


class Session:
    """Starts the cluster and the load, calls act(), and looks at what came of it."""

    def __init__(self, options: argparse.Namespace, folder: str) -> None:
        self.options = options
        self.began = time.monotonic()
        self.lab = Lab(folder, options, self.say, options.program)
        self.access = Access(self.lab) if options.secure else None
        self.chance = random.Random(options.seed)
        self.windows: list[tuple[str, float, float]] = []  # what, from, until by the monotonic clock

    def act(self) -> None:
        """What is done to the cluster under load."""
        raise NotImplementedError

    def say(self, text: str) -> None:
        print(f"[{time.monotonic() - self.began:6.1f}s] {text}", flush=True)

    def apply(self, fault: faults.Fault) -> None:
        """Until it had its effect and is over; mostly until all is well again, too."""
        self.say(str(fault))
        began = time.monotonic()
        try:
            fault.run()
        finally:
            healed = time.monotonic()
            fault.heal()
        # Sometimes the next fault comes before the cluster has recovered from this one.
        hurried = self.chance.random() < 0.25
        settled = "not waited for" if hurried else f"{self.lab.settle():.1f} s later"
        if not hurried:
            self.lab.wait_for_progress()
        self.windows.append((type(fault).__name__, began, time.monotonic()))
        counts = self.lab.workload.counts()
        self.say(f"    seen after {fault.took:.2f} s, healed after {healed - began:.1f} s, "
                 f"all well {settled}; {counts['acknowledged']} acknowledged, "
                 f"{counts['in_doubt']} in doubt")

    def check_access(self) -> None:
        if self.access:
            self.access.check()
            self.say("    users, ACLs and quotas are unchanged")

    def end(self) -> Verdict:
        """All comes to rest, and is looked at; the verdict."""
        self.say("healing, and reading everything")
        self.lab.settle()
        self.check_access()
        drained = self.lab.workload.end(5 * PATIENCE_SECONDS)
        self.say("stopping the brokers, and hashing what they have")
        self.lab.settle()
        self.lab.local("stop", "--timeout", 100)
        verdict: Verdict = self.lab.check(*self.lab.hash_replicas())
        if not drained:
            self.say("the workload could not read everything")
        return verdict

    def tell(self, verdict: Verdict) -> None:
        partitions = verdict["partitions"]
        total = {key: sum(p[key] for p in partitions)
                 for key in ("sent", "acknowledged", "refused", "in_doubt", "polled", "drained", "exempt")}
        self.say(f"{len(self.windows)} steps; " +
                 ", ".join(f"{value} {key.replace('_', ' ')}" for key, value in total.items()) +
                 f"; {verdict['compared_blocks']} blocks of replicas compared")
        if self.lab.transactions:
            counts, told = self.lab.workload.counts(), verdict["transactions"]
            self.say(f"{told['committed']} transactions committed, {told['in_doubt']} in doubt, {counts['aborted']} "
                     f"aborted; {counts['transformed']} messages transformed, {counts['keys']} changes of keys")
        self.tell_gaps(verdict)
        for name in verdict["anomalies"]:
            for finding in [f for f in verdict["findings"] if f["anomaly"] == name][:3]:
                self.say("  " + json.dumps(finding))
        named = ", ".join(f"{n} {name}" for name, n in verdict["anomalies"].items())
        self.say(f"ANOMALIES: {named}" if named else "no anomaly")

    def tell_gaps(self, verdict: Verdict) -> None:
        """By kind of window, how long a partition went without an acknowledgement at most."""
        longest: dict[str, list[float]] = {}
        for name, began, ended in self.windows:
            here = longest.setdefault(name, [])
            for partition in verdict["partitions"]:
                gaps = [gap["seconds"] for gap in partition["gaps"]
                        if gap["at_seconds"] + verdict["begin_seconds"] < ended and
                        gap["at_seconds"] + verdict["begin_seconds"] + gap["seconds"] > began]
                here.append(max(gaps, default=0.0))
        for name, gaps in sorted(longest.items()):
            gaps.sort()
            self.say(f"  gap of a partition, {name}: median {gaps[len(gaps) // 2]:.2f} s, p99 "
                     f"{gaps[min(len(gaps) - 1, len(gaps) * 99 // 100)]:.2f} s, longest "
                     f"{gaps[-1]:.2f} s, of {len(gaps)}")

    def all(self) -> int:
        """The exit code."""
        try:
            self.lab.start()
            if self.access:
                self.access.grant()
            self.lab.start_workload()
            self.say(f"seed {self.options.seed}: {len(ALL)} brokers under load")
            self.act()
            verdict = self.end()
            self.tell(verdict)
            return GOOD if verdict["good"] else BAD
        except Invalid as why:
            self.say(f"INVALID: {why}")
            return INVALID
        except Broken as why:
            self.say(f"BROKEN: {why}")
            return BAD
        except (AssertionError, OSError, subprocess.SubprocessError) as why:
            traceback.print_exc()
            self.say(f"BROKEN: {why!r}")
            return BAD
        finally:
            self.lab.close()


def run(kind: type[Session], options: argparse.Namespace) -> int:
    """One session, in a folder that stays if anything is wrong; the exit code."""
    folder = options.keep or tempfile.mkdtemp(prefix="moldau-upgrade-")
    pathlib.Path(folder).mkdir(parents=True, exist_ok=True)
    code = kind(options, folder).all()
    if code == GOOD and not options.keep:
        shutil.rmtree(folder, ignore_errors=True)
    else:
        seed = [] if "--seed" in sys.argv else ["--seed", str(options.seed)]
        again = " ".join(["./dev upgrade", *sys.argv[1:], *seed])
        print(f"everything is in {folder}; again: {again}")
    return code

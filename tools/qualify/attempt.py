"""One run of one stage."""

import contextlib
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import time

from tests.harness import namespaces
from tests.harness.children import spawn
from tests.harness.usage import CPUS
from tools.qualify.page import picture_path
from tools.qualify.results import Result
from tools.qualify.revision import Revision
from tools.qualify.stages import Network, Stage

CLEANUP_SECONDS = 30


class Attempt:
    def __init__(self, stage: Stage, revision: Revision, checkout: pathlib.Path) -> None:
        self.stage, self.revision, self.checkout = stage, revision, checkout
        self.log = checkout.parent / f"{stage.name}.log"
        revision.check_out(checkout)
        if stage.picture:
            (checkout / stage.picture).unlink(missing_ok=True)
        # These would select another program, seed or cluster.
        variables = {name: value for name, value in os.environ.items() if not name.startswith("MOLDAU")}
        prefix = namespaces.isolated() if stage.network == Network.OWN else ()
        self.started_at = time.monotonic()
        with self.log.open("wb") as log:
            self.process = spawn([*prefix, *shlex.split(stage.command)], cwd=checkout, start_new_session=True,
                                 env={**variables, "PYTHONUNBUFFERED": "1"}, stdin=subprocess.DEVNULL, stdout=log,
                                 stderr=log)

    def minutes(self) -> float:
        return (time.monotonic() - self.started_at) / 60

    def output(self) -> str:
        return self.log.read_text(encoding="utf-8", errors="replace")

    def is_over(self) -> bool:
        return self.process.poll() is not None or self.minutes() >= self.stage.timeout_minutes

    def stop(self) -> None:
        """First as by Ctrl-C, so that it stops the brokers that it has detached."""
        for number in (signal.SIGINT, signal.SIGKILL):
            with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(self.process.pid, number)
                self.process.wait(CLEANUP_SECONDS)

    def finish(self) -> Result:
        exit_code, seconds = self.process.poll(), round(60 * self.minutes())
        self.stop()
        summary = "; ".join(re.findall(self.stage.summary, self.output(), re.MULTILINE))
        failure = self._failure(exit_code, summary)
        if self.stage.picture:
            self._replace_picture()
        return Result(self.stage.command, self.revision.commit, not failure,
                      "; ".join(filter(None, (failure, summary))), self.revision.key_of(self.stage), seconds, CPUS)

    def _failure(self, exit_code: int | None, summary: str) -> str:
        if exit_code is None:
            return f"timed out after {self.stage.timeout_minutes:g} min"
        if exit_code != 0:
            return f"exit code {exit_code}"
        if not summary:
            return "it printed no summary"
        if re.search(r"\b[1-9]\d* skipped", summary) and not self.stage.may_skip_tests:
            return "tests were skipped"
        return ""

    def _replace_picture(self) -> None:
        target = picture_path(self.revision.root, self.stage)
        target.unlink(missing_ok=True)
        if (source := self.checkout / self.stage.picture).exists():
            shutil.copyfile(source, target)

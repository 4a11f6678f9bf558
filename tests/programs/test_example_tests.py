"""The JUnit, Go and Node tests of examples/failover pass."""

import os
import pathlib
import subprocess

import pytest

from tests.harness.command import environment
from tests.harness.paths import BINARY
from tests.programs.example_tests import INSTALLERS
from tests.support.registries import MAVEN_ENVIRONMENT, Skip

RUN_SECONDS = 180


@pytest.mark.parametrize("name", INSTALLERS)
def test_it_passes(tmp_path: pathlib.Path, name: str) -> None:
    try:
        command = INSTALLERS[name]()
    except Skip as reason:
        pytest.skip(str(reason))
    (tmp_path / "moldau").symlink_to(pathlib.Path(BINARY).resolve())
    variables = {**environment(), **MAVEN_ENVIRONMENT, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    subprocess.run(command, cwd=tmp_path, env=variables, timeout=RUN_SECONDS, check=True)

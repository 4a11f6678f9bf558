"""A virtual environment with the newest dependencies of the Python client."""

import pathlib

from tests.harness.paths import ROOT
from tests.support.registries import BUILD, python_environment


def install_dependencies() -> pathlib.Path:
    folder = BUILD / "python-client"
    python_environment(folder, ROOT / "tests/cluster/grpc/python_client_requirements.txt")
    return folder

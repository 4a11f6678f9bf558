"""Makes the modules of tests/programs, tests/clients, tests/cluster and bench importable."""

import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]

# bench comes first: tests/clients has a brokers.py too.
sys.path[1:1] = [str(ROOT / folder) for folder in ("bench", "tests/programs", "tests/clients", "tests/cluster")]

import brokers  # noqa: E402, F401

"""Skips a test that this machine can't run, with the reason."""

import pytest

from tests.harness import namespaces


def require_namespaces() -> None:
    if reason := namespaces.why_unavailable():
        pytest.skip(reason)

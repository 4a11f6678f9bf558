"""Prints the state of the cluster after a failed test, before its resources are removed."""

import pytest

from tests.kubernetes.deployed import print_state


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(call):
    outcome = yield
    if call.when == "call" and outcome.get_result().failed:
        print_state()

"""A pytest plugin that prints the state of the cluster after a failed test, before the cluster is removed."""

import pytest
from deployed import tell


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(call):
    outcome = yield
    if call.when == "call" and outcome.get_result().failed:
        tell()

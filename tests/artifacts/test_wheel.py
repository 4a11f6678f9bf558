"""The wheel, installed without privileges into a virtual environment whose path has a blank."""

import re
import shutil

import pytest

from tests.artifacts.dist import DIST, assert_glibc_2_34_suffices, assert_licences
from tests.artifacts.roots import FAILOVER, PROGRAM_FAULTS, SYSTEMS, empty_root
from tests.deploy.manifests import output
from tests.harness.paths import ROOT

PYTHON = (ROOT / ".python-version").read_text(encoding="ascii").strip()
ACTIVATE = 'source "$HOME/my env/bin/activate"\n'
OWN_CLIENT_TEST = """
import moldau, pytest

@pytest.mark.parametrize("fault", ["kill", "pause", "cut"])
def test_own_client(moldau_cluster, fault):
    moldau_cluster.create_topic("orders")
    leader = moldau_cluster.leader("orders")
    if fault == "cut":
        for other in {0, 1, 2} - {leader}:
            moldau_cluster.cut(leader, other)
    else:
        getattr(moldau_cluster, fault)(leader)
    with moldau.Producer(moldau_cluster.grpc_servers) as producer:
        producer.send("orders", fault)
    with moldau.Consumer(moldau_cluster.grpc_servers, "orders") as consumer:
        assert next(consumer).value.decode() == fault
    assert moldau_cluster.leader("orders") in {0, 1, 2} - {leader}
"""


@pytest.fixture(scope="module", params=SYSTEMS)
def root(request):
    with empty_root(request.param) as root:
        # Debian's Python is too old.
        output("micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge",
               "--prefix", root.path / "opt/python", "--relocate-prefix", "/opt/python", f"python={PYTHON}",
               timeout=900)
        root.run(f'/opt/python/bin/python3 -m venv "$HOME/my env"\n{ACTIVATE}'
                 "pip install --quiet --no-compile /dist/*.whl pytest pytest-xdist kafka-python confluent-kafka",
                 online=True)
        yield root


def bundle_in(root):
    bundle, = root.path.glob("home/nobody/my env/lib/*/site-packages/moldau_broker/bundle")
    return bundle


def test_licences(root):
    assert_licences(bundle_in(root))


def test_glibc_2_34_suffices(root):
    assert list(DIST.glob("*-manylinux_2_34_x86_64.whl"))
    assert_glibc_2_34_suffices(bundle_in(root))


def test_the_command(root):
    root.run(ACTIVATE + FAILOVER)


def test_the_lab_tests_a_program(root):
    shutil.copy(ROOT / "examples/failover/billing.py", root.path / "opt")
    assert "exactly once and in order" in root.run(
        ACTIVATE + PROGRAM_FAULTS
        + "moldau lab test --input orders --output invoices --scenario faults.lab -- python3 /opt/billing.py")


def test_the_fixture_with_xdist(root):
    page = (ROOT / "docs/python.md").read_text(encoding="utf-8").partition("## Failover tests")[2]
    example = re.search(r"```python\n(.*?)```", page, re.DOTALL)[1]
    (root.path / "opt/test_failover.py").write_text(example + OWN_CLIENT_TEST, encoding="utf-8")
    assert "4 passed" in root.run("""
        cp /opt/test_failover.py .
        "$HOME/my env/bin/pytest" --strict-markers -n 2
        [[ $(readlink /proc/*/exe; ls /tmp) != *moldau* ]]""")

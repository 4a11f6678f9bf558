"""The tests of test_restore.py and test_tiering.py on real S3 servers. Run by ./dev bucket."""

import contextlib

import pytest

from tests.cluster.bucket import test_restore, test_tiering, tiered
from tests.cluster.bucket.stores import Minio, SeaweedFs
from tests.harness.waiting import wait_until

globals().update({name: test for module in (test_restore, test_tiering) for name, test in vars(module).items()
                  if name.startswith("test_")})


@pytest.fixture(params=[Minio, SeaweedFs])
def store(request, tmp_path):
    with contextlib.closing(request.param(tmp_path / "store")) as server:
        yield server


def test_rejected_credentials_are_named_and_can_be_replaced(cluster, store):
    keys = store.path.with_name("credentials")
    right = keys.read_text()
    keys.write_text(right.replace("secret/", "wrong/"))
    tiered.start(cluster, store)
    wait_until(lambda: "check the credentials" in cluster.log(), "the cause is logged")
    keys.write_text(right)
    wait_until(lambda: "bucket usable again" in cluster.log(), "the new credentials are used")
    assert "of+the" not in cluster.log()

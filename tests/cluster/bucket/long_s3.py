"""The tests of test_bad_day.py, test_restore.py, test_s3.py and test_tiering.py on MinIO and SeaweedFS.

Run by ./dev bucket.
"""

import contextlib

import pytest

from tests.cluster.bucket import test_bad_day, test_restore, test_s3, test_tiering
from tests.cluster.bucket.stores import Minio, SeaweedFs

globals().update({name: test for module in (test_bad_day, test_restore, test_s3, test_tiering)
                  for name, test in vars(module).items() if name.startswith("test_")})


@pytest.fixture
def outage_seconds():
    return 60


@pytest.fixture(params=[Minio, SeaweedFs])
def store(request, tmp_path):
    with contextlib.closing(request.param(tmp_path / "store")) as server:
        yield server

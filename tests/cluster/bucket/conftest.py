import pytest

from tests.cluster.bucket.stores import Folder


@pytest.fixture
def store(tmp_path):
    return Folder(tmp_path / "store")

"""The user who sends costly requests, and what the requests of all protocols have in common."""

import dataclasses
import functools
import gzip
import pathlib
from collections.abc import Callable

from tests.harness.local import Cluster
from tests.support.batches import GZIP, batch, record
from tests.support.login import PlainLogin
from tests.support.wire import Connection

USER, PASSWORD = "noisy", "noisy-password"
# The user has all rights on everything whose name begins with USER.
TOPIC, RECOMPRESSED_TOPIC, STRICT_TOPIC = "noisy", "noisy-lz4", "noisy-strict"
PARTITIONS = 100
MAX_DECOMPRESSED_BYTES = 64 << 20
BATCH_OFFSETS = (0, 1, 200_001)  # of batches(), once they are in the first partition of TOPIC


@dataclasses.dataclass(frozen=True)
class Case:
    api: str
    shape: str
    send: Callable[[], str]  # returns the outcome in a few words


def connect(cluster: Cluster, user: str = USER) -> Connection:
    return Connection(cluster.port, login=PlainLogin(authority(cluster), user, PASSWORD))


def authority(cluster: Cluster) -> pathlib.Path:
    return cluster.folder / "ca.pem"


def compressed_batch(count: int, value: bytes) -> bytes:
    records = b"".join(record(index, value) for index in range(count))
    return bytes(batch(count=count, attributes=GZIP, records=gzip.compress(records)))


@functools.cache
def batches() -> dict[str, bytes]:
    """The batches that cost most for their size, by their description."""
    return {"one record of 64 MiB in gzip": compressed_batch(1, bytes(MAX_DECOMPRESSED_BYTES - 100)),
            "200,000 records in gzip": compressed_batch(200_000, bytes(300)),
            "100,000 empty records": bytes(batch(*[b""] * 100_000))}

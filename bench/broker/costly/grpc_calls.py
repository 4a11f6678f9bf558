"""The costliest requests of each gRPC method. They use the administrator's certificate, which no ACL stops."""

import functools
import sys
from collections.abc import Iterator
from typing import Any

import grpc

from bench.broker.costly import tenant
from bench.broker.costly.tenant import Case
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import controller_port

sys.path.insert(0, str(ROOT / "python"))
from moldau.messages import METHODS  # noqa: E402

MAX_MESSAGE_BYTES, MAX_MEMBER_MESSAGE_BYTES = (20 << 20) - 1000, (1 << 20) - 1000
MAX_TOPICS, MAX_ENTRIES, MAX_FIELDS = 1000, 5000, 119_990
DEADLINE_SECONDS = 10
VALUES = {"topic": tenant.TOPIC, "name": "noisy-grpc", "group_id": "noisy-grpc", "max_bytes": 2**31 - 1,
          "max_records": 2**31 - 1, "timestamp_ms": 1, "generation_id": -1, "type": 1}


def filled(message: Any) -> Any:
    for field in message.DESCRIPTOR.fields:
        if field.name in VALUES and field.type != field.TYPE_BYTES:
            setattr(message, field.name, VALUES[field.name])
    return message


def element(method: Any, field: Any, number: int) -> bytes:
    """A request with only one element of this field. Concatenated requests merge into one."""
    request = method.request()
    values = getattr(request, field.name)
    if field.message_type is None:
        values.append(f"{tenant.TOPIC}-{number}" if number else tenant.TOPIC)
    elif field.message_type.GetOptions().map_entry:
        values[f"key-{number}"] = "value"
    elif hasattr(added := filled(values.add()), "partition"):
        added.partition = number
    return bytes(request.SerializeToString())


def requests(method: Any) -> Iterator[tuple[str, bytes]]:
    plain = filled(method.request()).SerializeToString()
    yield "plain", plain
    for field in method.request.DESCRIPTOR.fields:
        if field.label == field.LABEL_REPEATED:
            count = MAX_TOPICS if field.name == "topics" else MAX_ENTRIES
            one = element(method, field, 0)
            yield f"{field.name}, different", plain + b"".join(element(method, field, n) for n in range(count))
            yield f"{field.name}, repeated", plain + one * count
            yield f"{field.name}, 1 MiB", plain + one * min(MAX_FIELDS, MAX_MEMBER_MESSAGE_BYTES // len(one))
            yield f"{field.name}, most", plain + one * min(MAX_FIELDS, MAX_MESSAGE_BYTES // len(one))
            yield f"{field.name}, 20 MiB", plain + one * (MAX_MESSAGE_BYTES // len(one))
        elif field.name == "batch":
            for name, records in tenant.batches().items():
                yield name, method.request(topic=tenant.TOPIC, partition=0, batch=records).SerializeToString()
        elif field.name == "offset":
            for offset in tenant.BATCH_OFFSETS:
                yield f"from offset {offset}", plain + method.request(offset=offset).SerializeToString()


def send(cluster: Cluster, path: str, request: bytes) -> str:
    """Waits for the first reply."""
    key = (cluster.folder / "admin.pem").read_bytes()
    credentials = grpc.ssl_channel_credentials(tenant.authority(cluster).read_bytes(), key, key)
    options = [("grpc.max_receive_message_length", -1), ("grpc.enable_http_proxy", 0)]
    with grpc.secure_channel(f"localhost:{controller_port(cluster.port)}", credentials, options) as channel:
        try:
            return f"{len(next(channel.unary_stream(path)(request, timeout=DEADLINE_SECONDS), b'')):,} bytes"
        except grpc.RpcError as error:
            return str(error.code().name)


def cases(cluster: Cluster) -> Iterator[Case]:
    for name, method in METHODS.items():
        for shape, request in requests(method):
            yield Case(f"gRPC {name}", shape, functools.partial(send, cluster, method.path, request))

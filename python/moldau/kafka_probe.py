"""Recognizes a Kafka listener, which gRPC can't distinguish from a broker that is restarting."""

import contextlib
import socket
import ssl
import struct

from moldau.tls import Tls

_TIMEOUT_SECONDS = 1.0
_CORRELATION_ID = b"mold"
# Size, API key, version, correlation id and an empty client id. Brokers respond to it before authentication.
_API_VERSIONS_REQUEST = struct.pack(">ihh4sh", 10, 18, 0, _CORRELATION_ID, 0)


def speaks_kafka(address: str, tls: Tls | None) -> bool:
    host, _, port = address.rpartition(":")
    host = host.strip("[]")
    try:
        with contextlib.ExitStack() as stack:
            connection = stack.enter_context(socket.create_connection((host, int(port)), _TIMEOUT_SECONDS))
            if tls is not None:
                context = ssl.create_default_context(cafile=tls.ca)
                context.load_cert_chain(tls.certificate, tls.key, password="")
                connection = stack.enter_context(context.wrap_socket(connection, server_hostname=host))
            connection.sendall(_API_VERSIONS_REQUEST)
            return stack.enter_context(connection.makefile("rb")).read(8)[4:] == _CORRELATION_ID
    except (OSError, ValueError):
        return False

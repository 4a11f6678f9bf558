"""The connections to the brokers of a cluster."""

import contextlib
import logging
import os
import re
import threading
import time
import weakref
from collections.abc import Callable, Collection
from typing import Any

import grpc

from moldau import errors, tls
from moldau.addresses import Addresses
from moldau.errors import Error
from moldau.kafka_probe import speaks_kafka

_OPTIONS = (
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_http_proxy", 0),
    ("grpc.enable_retries", 0),
    ("grpc.service_config_disable_resolution", 1),
    # Detects a hung broker after five seconds.
    ("grpc.keepalive_time_ms", 2000),
    ("grpc.keepalive_timeout_ms", 3000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1000),
    ("grpc.min_reconnect_backoff_ms", 3000),  # the connect timeout
    # A reply holds at least one record, whatever its size.
    ("grpc.max_receive_message_length", 128 << 20),
    ("grpc.max_send_message_length", -1),
)
# The call may succeed later or at another broker.
_RETRIABLE = frozenset((
    grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.RESOURCE_EXHAUSTED,
    grpc.StatusCode.CANCELLED, grpc.StatusCode.ABORTED, grpc.StatusCode.UNKNOWN,
    grpc.StatusCode.INTERNAL,  # gRPC's code for a connection lost mid-message
))
# How gRPC reports a peer that accepts the connection, but does not speak HTTP/2.
_REJECTED = re.compile("Socket closed|reset by peer|Broken pipe|End of TCP stream|ALPN")
LOG = logging.getLogger("moldau")
MEMBERSHIP = -1  # the number of the connection that is reserved for the JoinGroup or ShareConsume call


class Closed(ValueError):
    """The client was used after close()."""


def _error_of(address: str, failure: Any) -> Error:
    status, details = failure.code(), failure.details() or str(failure.code())
    if status == grpc.StatusCode.DEADLINE_EXCEEDED:
        return Error(errors.NETWORK_EXCEPTION, f"{address} has not answered in time")
    if status in _RETRIABLE:
        return Error(errors.NETWORK_EXCEPTION, details)
    if status in (grpc.StatusCode.PERMISSION_DENIED, grpc.StatusCode.UNAUTHENTICATED):
        return Error(errors.CLUSTER_AUTHORIZATION_FAILED, details)
    if status == grpc.StatusCode.UNIMPLEMENTED:
        return Error(errors.UNSUPPORTED_VERSION, "the broker is of an older release than this package; upgrade it")
    return Error(errors.INVALID_REQUEST, details)


def _close(channels: dict[Any, Any], lock: threading.RLock) -> None:
    with lock:  # another thread may be adding one
        opened = list(channels.values())
    for channel in opened:
        channel.close()


class Links:
    """Connects on first use. Thread-safe. Closed by close() or by garbage collection."""

    def __init__(self, brokers: str, files: tls.Tls | None) -> None:
        self._lock = threading.RLock()  # reentrant, because a signal handler may need it
        self._addresses = Addresses(brokers)
        self._files = files
        self._keys = None if files is None else tls.read(files)
        # By address, number and keys. Channels with old keys stay open, since calls may still be in flight on them.
        self._channels: dict[tuple[str, int, tls.Keys | None], Any] = {}
        self._speaks_kafka: dict[str, bool] = {}  # by bootstrap address, once probed
        self.inherited = False  # by a forked child
        self.close = weakref.finalize(self, _close, self._channels, self._lock)

    def check_not_inherited(self) -> None:
        if self.inherited:
            raise RuntimeError("fork() has made this process, and what was in use before can't be used in it. To do: "
                               "make another producer or consumer here")

    def check_open(self) -> None:
        self.check_not_inherited()
        if not self.close.alive:
            raise Closed("the connection to the cluster is closed")

    def channel(self, address: str, number: int = 0) -> Any:
        """Brokers serve 256 concurrent calls per connection, so a client with more uses several numbered ones."""
        self.check_not_inherited()
        with self._lock:
            self.check_open()
            key = address, number, self._keys
            if key not in self._channels:
                _in_use.add(self)
                self._channels[key] = (
                    grpc.insecure_channel(address, _OPTIONS) if self._keys is None
                    else grpc.secure_channel(address, grpc.ssl_channel_credentials(*self._keys), _OPTIONS))
            return self._channels[key]

    def start(self, call: Callable[[Any], Any], broker: int = -1, number: int = 0) -> tuple[str, Any]:
        """Passes `call` a channel to that broker, or to one that forwards to it (-1: to any broker). Returns the
        address and the result of `call`. Raises Error if `call` blocks for its response and fails."""
        while True:
            self.check_open()
            with self._lock:
                address = self._addresses.address_for(broker, time.monotonic())
                channel = self.channel(address, number)
            try:
                return address, call(channel)
            except grpc.RpcError as failure:
                raise self._error(address, failure) from None
            except ValueError:  # gRPC raises this for a call on a closed channel
                self.check_open()
                if channel in list(self._channels.values()):
                    raise

    def result_of(self, address: str, result: Callable[[], Any]) -> Any:
        """Returns the reply of a call to that address, or raises Error. An address that could not be reached is avoided
        for a while."""
        try:
            reply = result()
        except grpc.RpcError as failure:
            raise self._error(address, failure) from None
        self._responded(address)
        if hasattr(reply, "brokers"):
            with self._lock:
                self._addresses.update(address, {row.id: row.address for row in reply.brokers}, time.monotonic())
        return reply

    def to_probe(self, routine: bool, busy: Collection[str]) -> tuple[list[str], bool]:
        """Returns Addresses.to_probe(), and whether the next probes should follow soon."""
        now = time.monotonic()
        with self._lock:
            return self._addresses.to_probe(now, routine, busy), self._addresses.views.has_recent_dispute(now)

    def isolated(self) -> set[str]:
        with self._lock:
            return self._addresses.views.isolated()

    def disconnect(self, address: str, membership: bool = False) -> None:
        """Fails the calls to that address, so that they are retried elsewhere. With `membership`, only the JoinGroup
        call; otherwise all the others."""
        with self._lock:
            channels = [self._channels.pop(key) for key in list(self._channels)
                        if key[0] == address and (key[1] == MEMBERSHIP) == membership]
        if channels and not membership:
            LOG.warning("%s is out of service according to other brokers; calls move to them", address)
        for channel in channels:
            channel.close()

    def _error(self, address: str, failure: Any) -> Error:
        error = _error_of(address, failure)
        if self._has_only_kafka_listeners(address, error):
            return Error(errors.INVALID_REQUEST, f"{address} is a Kafka listener, but this client speaks gRPC",
                         to_do="use the port of the controller listener (19092 by default), or a Kafka client")
        if error.retriable:
            self._failed(address, error)
        else:
            self._responded(address)
        return error

    def _has_only_kafka_listeners(self, address: str, error: Error) -> bool:
        """Whether retries are futile. Probes the address that failed, at most once."""
        bootstrap = self._addresses.unconfirmed_bootstrap()
        if address not in bootstrap:
            return False
        if address not in self._speaks_kafka and _REJECTED.search(error.why):
            self._speaks_kafka[address] = speaks_kafka(address, self._files)
        return all(map(self._speaks_kafka.get, bootstrap))

    def _responded(self, address: str) -> None:
        with self._lock:
            had_failed = self._addresses.responded(address)
        if had_failed:
            LOG.info("%s answers again", address)

    def _failed(self, address: str, error: Error) -> None:
        with self._lock:
            failures = self._addresses.failed(address, time.monotonic())
            level = logging.WARNING if self._addresses.is_needed(address) else logging.INFO
            if failures and self._files is not None:
                with contextlib.suppress(OSError, ValueError):  # the files may be mid-replacement
                    self._keys = tls.read(self._files)
        if failures == 1 and self.close.alive:
            LOG.log(level, "%s is left alone for a while: %s", address, error.why)


_in_use: weakref.WeakSet[Links] = weakref.WeakSet()
_inherited: list[Any] = []  # keeps inherited channels from being closed by garbage collection


def _leave_to_parent() -> None:
    """Runs in a forked child, which has neither gRPC's threads nor ours: any locks that they held stay locked."""
    for links in _in_use:
        links.inherited = True
        _inherited.append(links.close.detach())
    _in_use.clear()


if hasattr(os, "register_at_fork"):  # Windows has no fork()
    os.register_at_fork(after_in_child=_leave_to_parent)

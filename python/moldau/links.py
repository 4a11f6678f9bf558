"""The connections to the brokers of a cluster."""

from __future__ import annotations

import contextlib
import logging
import os
import threading
import time
import weakref
from collections.abc import Callable, Collection
from typing import Any

import grpc

from moldau import errors, tls
from moldau.addresses import Addresses
from moldau.errors import Error

_OPTIONS = (
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_http_proxy", 0),
    ("grpc.enable_retries", 0),
    ("grpc.service_config_disable_resolution", 1),
    # A broker that hangs is noticed after five seconds.
    ("grpc.keepalive_time_ms", 2000),
    ("grpc.keepalive_timeout_ms", 3000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1000),
    ("grpc.min_reconnect_backoff_ms", 3000),  # to connect
    # A reply holds one record at least, whatever its size.
    ("grpc.max_receive_message_length", 128 << 20),
    ("grpc.max_send_message_length", -1),
)
# Another broker, or another moment, may do better.
_PASSING = frozenset((
    grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.RESOURCE_EXHAUSTED,
    grpc.StatusCode.CANCELLED, grpc.StatusCode.ABORTED, grpc.StatusCode.UNKNOWN,
    grpc.StatusCode.INTERNAL,  # as gRPC calls a connection that broke in a message
))
LOG = logging.getLogger("moldau")
MEMBERSHIP = -1  # the number of the connection that has only a JoinGroup call


class Closed(ValueError):
    """What was closed is used."""


def _error_of(address: str, failure: Any) -> Error:
    status, details = failure.code(), failure.details() or str(failure.code())
    if status == grpc.StatusCode.DEADLINE_EXCEEDED:
        return Error(errors.NETWORK_EXCEPTION, f"{address} has not answered in time")
    if status in _PASSING:
        return Error(errors.NETWORK_EXCEPTION, details)
    if status in (grpc.StatusCode.PERMISSION_DENIED, grpc.StatusCode.UNAUTHENTICATED):
        return Error(errors.CLUSTER_AUTHORIZATION_FAILED, details)
    if status == grpc.StatusCode.UNIMPLEMENTED:
        return Error(errors.UNSUPPORTED_VERSION, "the broker is of an older release than this package; upgrade it")
    return Error(errors.INVALID_REQUEST, details)


def _close(channels: dict[Any, Any]) -> None:
    for channel in list(channels.values()):
        channel.close()


class Links:
    """Connects when it is used. From any thread. Closed by close(), or when nobody has it any more."""

    def __init__(self, brokers: str, files: tls.Tls | None) -> None:
        self._lock = threading.RLock()  # a handler of a signal may interrupt who has it, and need it
        self._addresses = Addresses(brokers)
        self._files = files
        self._keys = None if files is None else tls.read(files)
        # By address, number and keys. Those with former keys stay, as calls may still be under way there.
        self._channels: dict[tuple[str, int, tls.Keys | None], Any] = {}
        self.inherited = False  # by a process that fork() has made
        self.close = weakref.finalize(self, _close, self._channels)

    def refuse_if_inherited(self) -> None:
        if self.inherited:
            raise RuntimeError("fork() has made this process, and what was in use before can't be used in it. To do: "
                               "make another producer or consumer here")

    def refuse_if_closed(self) -> None:
        self.refuse_if_inherited()
        if not self.close.alive:
            raise Closed("the connection to the cluster is closed")

    def channel(self, address: str, number: int = 0) -> Any:
        """Brokers take 256 calls at a time of one connection, so a client with more uses several, by their numbers."""
        self.refuse_if_closed()
        with self._lock:
            place = address, number, self._keys
            if place not in self._channels:
                _in_use.add(self)
                self._channels[place] = (
                    grpc.insecure_channel(address, _OPTIONS) if self._keys is None
                    else grpc.secure_channel(address, grpc.ssl_channel_credentials(*self._keys), _OPTIONS))
            return self._channels[place]

    def start(self, call: Callable[[Any], Any], broker: int = -1, number: int = 0) -> tuple[str, Any]:
        """Gives `call` a channel to that broker, or to one that forwards to it (-1: to any). Returns the address and
        what `call` returns. Raises Error if `call` waits for its response, and fails."""
        while True:
            self.refuse_if_closed()
            with self._lock:
                address = self._addresses.of(broker, time.monotonic())
                channel = self.channel(address, number)
            try:
                return address, call(channel)
            except grpc.RpcError as failure:
                raise self._error(address, failure) from None
            except ValueError:  # as gRPC rejects a call on a closed channel
                self.refuse_if_closed()
                if channel in list(self._channels.values()):
                    raise

    def outcome(self, address: str, result: Callable[[], Any]) -> Any:
        """The result of a call to that address. After one that did not reach its broker, others are taken for a while.
        Raises Error."""
        try:
            reply = result()
        except grpc.RpcError as failure:
            raise self._error(address, failure) from None
        self._answered(address)
        if hasattr(reply, "brokers"):
            with self._lock:
                self._addresses.learn(address, {row.id: row.address for row in reply.brokers}, time.monotonic())
        return reply

    def to_probe(self, routine: bool, busy: Collection[str]) -> tuple[list[str], bool]:
        """See Addresses.to_probe(); and whether the next probes should follow soon."""
        now = time.monotonic()
        with self._lock:
            return self._addresses.to_probe(now, routine, busy), self._addresses.views.has_recent_dispute(now)

    def isolated(self) -> set[str]:
        with self._lock:
            return self._addresses.views.isolated()

    def disconnect(self, address: str, membership: bool = False) -> None:
        """Fails the calls to that address, so that they are retried elsewhere: only a JoinGroup call, or all others."""
        with self._lock:
            channels = [self._channels.pop(place) for place in list(self._channels)
                        if place[0] == address and (place[1] == MEMBERSHIP) == membership]
        if channels and not membership:
            LOG.warning("%s is out of service according to other brokers; calls move to them", address)
        for channel in channels:
            channel.close()

    def _error(self, address: str, failure: Any) -> Error:
        why = _error_of(address, failure)
        if why.retriable:
            self._failed(address, why)
        else:
            self._answered(address)
        return why

    def _answered(self, address: str) -> None:
        with self._lock:
            had_failed = self._addresses.answered(address)
        if had_failed:
            LOG.info("%s answers again", address)

    def _failed(self, address: str, why: Error) -> None:
        with self._lock:
            failures = self._addresses.failed(address, time.monotonic())
            level = logging.WARNING if self._addresses.is_needed(address) else logging.INFO
            if failures and self._files is not None:
                with contextlib.suppress(OSError, ValueError):  # while they are being replaced
                    self._keys = tls.read(self._files)
        if failures == 1 and self.close.alive:
            LOG.log(level, "%s is left alone for a while: %s", address, why.why)


_in_use: weakref.WeakSet[Links] = weakref.WeakSet()
_inherited: list[Any] = []  # is never closed, not even as garbage


def _leave_to_parent() -> None:
    """In a process that fork() has made: gRPC's threads and ours have not come along, and what they had locked stays
    locked."""
    for links in _in_use:
        links.inherited = True
        _inherited.append(links.close.detach())
    _in_use.clear()


if hasattr(os, "register_at_fork"):  # Windows has no fork()
    os.register_at_fork(after_in_child=_leave_to_parent)

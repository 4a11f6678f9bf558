"""Fixtures for the tests of the Python client's producer."""

import types

import grpc
import moldau
import pytest
from moldau.backoff import Backoff


@pytest.fixture
def connect(monkeypatch):
    """connect(leader, ...) returns a producer that sends to that fake leader."""
    def connected(leader, **options):
        monkeypatch.setattr(grpc, "insecure_channel", lambda *_: leader)
        return moldau.Producer("leader:1", **options)

    monkeypatch.setattr("moldau.outbox.RETRY_BACKOFF", Backoff(0, 0))
    return connected


@pytest.fixture
def clock(monkeypatch):
    """A fake clock for moldau.producer. It advances by clock.sleep(seconds), which the producer calls too."""
    now = [0.0]

    def sleep(seconds):
        now[0] += seconds

    clock = types.SimpleNamespace(monotonic=lambda: now[0], sleep=sleep, time_ns=lambda: 0)
    monkeypatch.setattr("moldau.producer.time", clock)
    return clock

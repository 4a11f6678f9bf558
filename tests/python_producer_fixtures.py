"""Fixtures for the tests of the Python client's producer."""

import pathlib
import sys
import types

import grpc
import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "python"))

import moldau  # noqa: E402
from moldau.backoff import Backoff  # noqa: E402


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

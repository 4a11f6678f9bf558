"""Requests that a client sends before the response to an earlier one."""

from tests.support import calls
from tests.support.batches import batch
from tests.support.wire import Body, request


def test_metadata_behind_a_waiting_fetch_is_current(running):
    running("topic", "create", "idle", "-p", 1)
    all_topics = Body("Metadata", 4).i32(-1).i8(0)
    with running.connect() as waiting, running.connect() as other:
        assert calls.produce(other, "idle", batch(b"first")) == (0, 0)
        waiting.send(request(calls.fetch_body("idle", 1, wait_ms=60_000)) + request(all_topics))
        running("topic", "create", "created-meanwhile")
        calls.wait_for_metadata(other, "created-meanwhile")
        assert calls.produce(other, "idle", batch(b"ends the wait")) == (0, 1)
        assert b"ends the wait" in waiting.receive()
        assert b"created-meanwhile" in waiting.receive()

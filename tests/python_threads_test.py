"""The Python client's producer: callbacks, signals, worker threads and interpreter shutdown."""

import concurrent.futures
import contextlib
import sys
import threading

import grpc
import pytest
from moldau.links import Links

from tests import python_producer_fixtures
from tests.harness.waiting import wait_until
from tests.python_client_fakes import Leader, run

connect = python_producer_fixtures.connect


def test_callbacks_may_send_and_exit_but_not_flush_or_close(connect):
    """Callbacks from add_done_callback() run on the worker that would free buffer space and send later records."""
    leader = Leader()
    held, found = concurrent.futures.Future(), concurrent.futures.Future()
    leader.reject = lambda records: held.result()
    with connect(leader, buffer_bytes=1) as producer:
        def callback(future):
            producer.send("topic", b"two")
            producer.send("topic", b"three")
            for wait in (producer.flush, producer.close):
                with pytest.raises(RuntimeError, match="wait for themselves"):
                    wait()
            found.set_result(None)
            sys.exit()

        producer.deliver("topic", b"one").add_done_callback(callback)
        held.set_result(0)
        found.result(60)
        producer.flush()
    assert leader.log == [b"one", b"two", b"three"]


@pytest.mark.parametrize("step", ["_schedule.add", "_wake_worker", "_start_worker"])
@pytest.mark.parametrize("handler", ["raises", "sends"])
def test_a_signal_may_interrupt_send_anywhere(connect, monkeypatch, step, handler):
    """Simulates a signal just before one step of send()."""
    leader = Leader()
    with connect(leader) as producer:
        *path, step = step.split(".")
        owner = getattr(producer, *path) if path else producer
        original = getattr(owner, step)

        def interrupted(*arguments):
            monkeypatch.setattr(owner, step, original)
            if handler == "raises":
                raise KeyboardInterrupt
            producer.send("topic", b"two")
            producer.flush()
            return original(*arguments)

        monkeypatch.setattr(owner, step, interrupted)
        with contextlib.suppress(KeyboardInterrupt):
            producer.send("topic", b"one")
        producer.flush()
        producer.send("topic", b"three")
    assert leader.log == ([b"one", b"two", b"three"] if handler == "sends" else [b"one", b"three"])


def test_the_caller_does_the_work_if_no_thread_can_be_started(connect, monkeypatch):
    def refuse(thread):
        raise RuntimeError("can't start new thread")

    leader = Leader()
    with connect(leader) as producer:
        monkeypatch.setattr(threading.Thread, "start", refuse)
        producer.send("topic", b"one")
        assert leader.log == [b"one"]


LATE = """
import atexit, threading
import grpc, moldau
from python_client_fakes import Leader

leader = Leader(partitions=2)
grpc.insecure_channel = lambda *_: leader
producer = moldau.Producer("leader:1", batch_bytes=0)

def late():
    threading.main_thread().join()
    for _ in range(3):
        producer.deliver("topic", b"thread").result()
        producer.send("topic", b"thread")
    producer.flush()

def last():
    producer.deliver("topic", b"exit").result()
    producer.send("topic", b"exit")
    producer.close()
    print(b" ".join(leader.log).decode())

atexit.register(last)
threading.Thread(target=late).start()
"""


def test_records_may_be_sent_until_the_program_has_ended():
    """By a thread that outlives the main thread, and by atexit functions."""
    assert run(LATE).split() == ["thread"] * 6 + ["exit"] * 2


def test_a_channel_is_closed_though_another_thread_was_still_opening_it(monkeypatch):
    links, open_channel = Links("127.0.0.1:1", None), grpc.insecure_channel
    closer = threading.Thread(target=links.close)

    def open_during_close(*arguments):
        closer.start()
        wait_until(lambda: not links.close.alive, "close() has begun")
        return open_channel(*arguments)

    monkeypatch.setattr(grpc, "insecure_channel", open_during_close)
    channel = links.channel("127.0.0.1:1")
    closer.join()
    with pytest.raises(ValueError, match="closed"):
        channel.unary_unary("/any")(b"", timeout=0)

"""Runs a program that uses confluent_kafka, and kills it (-9) at the nth call of a method.

    kill_at_call.py before|after Consumer|Producer METHOD N PROGRAM ARGUMENT...
"""

import os
import runpy
import signal
import sys
from typing import Any

import confluent_kafka


class ShortSessionConsumer(confluent_kafka.Consumer):
    """A consumer whose group notices its death quickly."""

    def __init__(self, settings: dict[str, Any]) -> None:
        super().__init__({**settings, "session.timeout.ms": 1500, "heartbeat.interval.ms": 100})


def killed_at_call(client: type, when: str, method: str, calls: int) -> type:
    """A subclass of `client` that kills its process before or after the given call of `method`."""
    def call(self: Any, *arguments: Any, **keywords: Any) -> Any:
        nonlocal calls
        calls -= 1
        if calls or when == "after":
            result = getattr(client, method)(self, *arguments, **keywords)
        if not calls:
            os.kill(os.getpid(), signal.SIGKILL)
        return result

    return type(client.__name__, (client,), {method: call})


confluent_kafka.Consumer = ShortSessionConsumer
when, client, method, calls, *sys.argv = sys.argv[1:]
setattr(confluent_kafka, client, killed_at_call(getattr(confluent_kafka, client), when, method, int(calls)))
runpy.run_path(sys.argv[0], run_name="__main__")

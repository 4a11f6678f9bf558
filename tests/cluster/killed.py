"""Runs a program that uses confluent_kafka, and kills it (-9) at the nth call of a method.

    killed.py before|after Consumer|Producer METHOD N PROGRAM ARGUMENT...
"""

import os
import runpy
import signal
import sys
from typing import Any

import confluent_kafka


class SoonMissed(confluent_kafka.Consumer):
    """Its group does not wait for it as long as usual."""

    def __init__(self, settings: dict[str, Any]) -> None:
        super().__init__({**settings, "session.timeout.ms": 1500, "heartbeat.interval.ms": 100})


def mortal(client: type, when: str, method: str, calls: int) -> type:
    """That client, which ends its process."""
    def call(self: Any, *arguments: Any, **named: Any) -> Any:
        nonlocal calls
        calls -= 1
        if calls or when == "after":
            result = getattr(client, method)(self, *arguments, **named)
        if not calls:
            os.kill(os.getpid(), signal.SIGKILL)
        return result

    return type(client.__name__, (client,), {method: call})


confluent_kafka.Consumer = SoonMissed
when, client, method, calls, *sys.argv = sys.argv[1:]
setattr(confluent_kafka, client, mortal(getattr(confluent_kafka, client), when, method, int(calls)))
runpy.run_path(sys.argv[0], run_name="__main__")

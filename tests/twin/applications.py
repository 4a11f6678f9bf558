"""The process of one client library, and the history of each role that it plays.

A program in clients/ gets the bootstrap address as its last argument, and starts a role, with a client object of its
own, for each line of its input:

    NAME KIND TOPIC ID SENDERS RECORD_BYTES

KIND is one of cells.PRODUCERS or cells.CONSUMERS. ID is the client id, and the group or transactional id. A consumer
reads the topic from its beginning. Each sender of a producer sends a record "NAME NUMBER ", padded with spaces, waits
for the result and sleeps for half a second. After an error an idempotent or transactional producer is replaced; no
program sends a number twice. The program prints:

    NAME ok NUMBER      the record is acknowledged, its transaction is committed, or it was consumed
    NAME error TEXT     the library has returned an error to the application
    NAME assigned       the member has received its assignment
"""

import contextlib
import dataclasses
import datetime
import pathlib
import subprocess
import threading
import time
from collections.abc import Collection, Mapping, Sequence
from itertools import pairwise

from tests.programs import java
from tests.twin.cells import AFFECTED, BULK, CONSUMERS, NEW_CONSUMERS, Cell, Seen, senders

BULK_RECORD_BYTES = 15_000  # one to a batch
STORED_SECONDS = 3  # enough for a record with acks=0 to become readable
FEEDER = "feeder"  # the writer of the records that consumers read

Logs = Mapping[tuple[str, str], list[int]]  # the record numbers by topic and writer, in log order


@dataclasses.dataclass
class Times:
    began: float = 0.0
    recreated: float = 0.0  # records acknowledged earlier may have been deleted with their topic
    recovered: float = 0.0
    ended: float = 0.0  # later, if a role was slow to make progress


@dataclasses.dataclass
class History:
    cell: Cell
    topic: str
    started: float
    records: list[tuple[float, int]] = dataclasses.field(default_factory=list)
    errors: list[tuple[float, str]] = dataclasses.field(default_factory=list)
    assignments: list[float] = dataclasses.field(default_factory=list)
    state: str = "running"

    @property
    def name(self) -> str:
        return f"{self.cell.client}/{self.cell.traffic}/{self.cell.role}"

    @property
    def consumes(self) -> bool:
        return self.cell.role in (*CONSUMERS, *NEW_CONSUMERS)

    @property
    def may_miss_its_leader(self) -> bool:
        """Without responses a producer may go on sending to a former leader, and report every record as sent."""
        return self.cell.role == "acks=0" and self.cell.traffic == AFFECTED

    def stored(self, logs: Logs) -> list[int]:
        return logs.get((self.topic, FEEDER if self.consumes else self.name), [])

    def has_record_after(self, moment: float) -> bool:
        return bool(self.records) and self.records[-1][0] > moment

    def numbers(self, begin: float, end: float) -> list[int]:
        return [number for moment, number in self.records if begin <= moment <= end]

    def lost_and_doubled(self, stored: Sequence[int], begin: float, end: float) -> tuple[set[int], int]:
        """The lost numbers, and the count of duplicates."""
        if self.consumes:
            received = [number for _, number in self.records]
            found = set(received)
            # Records after the last one received are late, not lost.
            reached = max((index for index, number in enumerate(stored) if number in found), default=0)
            return set(stored[:reached]) - found, len(received) - len(found)
        return set(self.numbers(begin, end)) - set(stored), len(stored) - len(set(stored))

    def pause(self, begin: float, end: float, lost: Collection[int]) -> float:
        """A record that was acknowledged and then lost does not end a pause."""
        begin = max(begin, self.started)
        moments = [moment for moment, number in self.records if begin <= moment <= end and number not in lost]
        return max(later - earlier for earlier, later in pairwise([begin, *moments, end]))

    def seen(self, stored: Sequence[int], times: Times) -> Seen:
        since = max(times.began, times.recreated if self.cell.traffic == AFFECTED else 0.0)
        lost, doubled = self.lost_and_doubled(stored, since, times.ended)
        pause = self.pause(times.began, times.ended, lost)
        state = self.state
        if self.may_miss_its_leader:
            if state == "running" and lost.issuperset(self.numbers(times.ended - STORED_SECONDS, times.ended)):
                state = "hung"
            # Its losses must not grow with the time that other roles take to recover.
            lost.intersection_update(self.numbers(since, times.recovered))
        errors = [text for moment, text in self.errors if times.began <= moment <= times.ended]
        # Some clients join twice when they start.
        first_record = self.records[0][0] if self.records else times.ended
        rebalances = sum(max(times.began, first_record) < moment <= times.ended for moment in self.assignments)
        return Seen(state, len(errors), len(lost), doubled, rebalances, round(pause, 1), errors[0] if errors else "")


class Client:
    def __init__(self, command: Sequence[object], bootstrap: str, log: pathlib.Path) -> None:
        self.histories: dict[str, History] = {}
        self.transcript = log.with_suffix(".out")
        self.process = java.launch(log, [*command, bootstrap], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   start_new_session=True)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    @property
    def crashed(self) -> bool:
        return self.process.poll() is not None

    def start_role(self, cell: Cell, topic: str, identifier: str) -> History:
        history = History(cell, topic, time.monotonic())
        self.histories[history.name] = history
        kind, size = ("acks=all", BULK_RECORD_BYTES) if cell.role == BULK else (cell.role.removeprefix("new-"), 0)
        with contextlib.suppress(BrokenPipeError):  # it has crashed, which is reported
            print(history.name, kind, topic, identifier, senders(cell.role), size, file=self.process.stdin, flush=True)
        return history

    def read(self) -> None:
        with self.transcript.open("w", encoding="utf-8") as transcript:
            for line in self.process.stdout:
                transcript.write(f"{datetime.datetime.now():%H:%M:%S.%f} {line}")
                name, kind, detail = [*line.rstrip("\n").split(" ", 2), "", ""][:3]
                history = self.histories.get(name)
                if history and kind == "ok":
                    history.records.append((time.monotonic(), int(detail)))
                elif history and kind == "error":
                    history.errors.append((time.monotonic(), detail))
                elif history and kind == "assigned":
                    history.assignments.append(time.monotonic())

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()
        self.reader.join()

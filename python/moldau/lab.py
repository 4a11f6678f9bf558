"""A client of `moldau lab run --client python`, which starts one process of this for each producer and consumer:

    python3 -m moldau.lab producer|consumer|member BROKERS CA IDENTITY GROUP TOPICS TOPIC:PARTITION...

Standard input is a socket to the lab (lab/load/python.cc). Each line is a request, and the response is any number of
lines and then `end`. P is an index into the partitions of the arguments; keys and values are in hex, or `-` for none.
TOPICS are those of the group, with commas between them.

    start                   no lines
    send ID P KEY VALUE     no response; later `acknowledged ID OFFSET`, `refused ID CODE` or `in-doubt ID CODE`
    flush                   no lines, once all records are reported
    poll                    `assign P OFFSET`, `record P OFFSET KEY VALUE`, `position P OFFSET`
    commit                  `result CODE`
    committed P OFFSET...   `yes` if the group has committed at least these offsets
    close                   no lines

Without arguments it only responds with `end`, which shows that the package can be imported.
"""

from __future__ import annotations

import contextlib
import functools
import logging
import socket
import sys
import threading
from concurrent.futures import Future

import moldau
from moldau import errors
from moldau.calls import Place

_BATCH_BYTES = 16384  # the lab's segments are small
_TIMEOUT_SECONDS = 30.0  # as the lab's C++ clients have
_POLL_SECONDS = 0.1


def _to_word(data: bytes | None) -> str:
    return "-" if data is None else data.hex()


def _from_word(word: str) -> bytes | None:
    return None if word == "-" else bytes.fromhex(word)


class Connection:
    """To the lab. Any thread may write."""

    def __init__(self) -> None:
        self._socket = socket.socket(fileno=0)
        self._lock = threading.Lock()
        self.lines = self._socket.makefile(encoding="ascii")

    def write(self, *lines: str) -> None:
        with self._lock:
            self._socket.sendall("".join(line + "\n" for line in lines).encode())


class Sender:
    def __init__(self, lab: Connection, brokers: str, tls: moldau.Tls | None, places: list[Place]) -> None:
        self._lab = lab
        self._places = places
        self._producer = moldau.Producer(brokers, tls=tls, batch_bytes=_BATCH_BYTES, max_block=_TIMEOUT_SECONDS,
                                         delivery_timeout=_TIMEOUT_SECONDS)

    def send(self, number: str, index: str, key: str, value: str) -> None:
        topic, partition = self._places[int(index)]
        try:
            report = self._producer.deliver(topic, _from_word(value), key=_from_word(key), partition=partition)
        except moldau.Error as why:
            self._lab.write(f"refused {number} {why.code}")
        else:
            report.add_done_callback(functools.partial(self._report, number))

    def flush(self) -> list[str]:
        self._producer.flush()
        return []

    def close(self) -> list[str]:
        self._producer.close()
        return []

    def _report(self, number: str, report: Future[moldau.Position]) -> None:
        try:
            self._lab.write(f"acknowledged {number} {report.result().offset}")
        except moldau.Error as why:
            self._lab.write(f"in-doubt {number} {why.code}")


class Receiver:
    """Reads all partitions from offset 0, or its share of the topics if there is a group."""

    def __init__(self, brokers: str, tls: moldau.Tls | None, places: list[Place], group: str,
                 topics: list[str]) -> None:
        self._places = places
        self._is_member = bool(group)
        self._next: dict[Place, int] = {} if group else dict.fromkeys(places, 0)  # behind the last record
        self._consumer = moldau.Consumer(brokers, *topics, group=group, tls=tls, max_block=_TIMEOUT_SECONDS)
        for place in self._next:
            self._consumer.assign(*place, start=0)

    def poll(self) -> list[str]:
        lines = [line for record in self._receive() for line in self._describe(record)]
        positions = {place: self._consumer.position(*place) for place in self._consumer.assignment()}
        return lines + [f"position {self._places.index(place)} {offset}"
                        for place, offset in positions.items() if offset >= 0]

    def commit(self) -> list[str]:
        try:
            self._consumer.commit()
        except moldau.Error as why:
            return [f"result {why.code}"]
        return ["result 0"]

    def committed(self, *words: str) -> list[str]:
        with contextlib.suppress(moldau.Error):
            if all((self._consumer.committed(*self._places[int(index)]) or 0) >= int(end)
                   for index, end in zip(words[::2], words[1::2])):
                return ["yes"]
        return []

    def close(self) -> list[str]:
        self._consumer.close()
        return []

    def _receive(self) -> list[moldau.Record]:
        try:
            return self._consumer.poll(_POLL_SECONDS)
        except moldau.Error as why:
            logging.warning("%s", why)
            if why.code == errors.OFFSET_OUT_OF_RANGE:  # retention was quicker
                self._next.clear()
                for topic, partition in self._consumer.assignment():
                    self._consumer.seek(topic, moldau.OLDEST, partition)
            return []

    def _describe(self, record: moldau.Record) -> list[str]:
        place = record.topic, record.partition
        where = f"{self._places.index(place)} {record.offset}"
        # A member is not told when partitions come and go. If it continues elsewhere, it was assigned this one again.
        assigned = place not in self._next or (self._is_member and self._next[place] != record.offset)
        self._next[place] = record.offset + 1
        return [f"assign {where}"] * assigned + [f"record {where} {_to_word(record.key)} {_to_word(record.value)}"]


def serve(lab: Connection, role: str, brokers: str, ca: str, identity: str, group: str, topics: str,
          *partitions: str) -> None:
    tls = moldau.Tls(ca, identity, identity) if ca else None
    places = [(topic, int(number)) for topic, _, number in (one.partition(":") for one in partitions)]
    client: Sender | Receiver
    if role == "producer":
        client = Sender(lab, brokers, tls, places)
    elif role == "member":
        client = Receiver(brokers, tls, places, group, topics.split(","))
    else:
        client = Receiver(brokers, tls, places, "", [])
    for line in lab.lines:
        verb, *words = line.split()
        response = [] if verb == "start" else getattr(client, verb)(*words)
        if response is not None:
            lab.write(*response, "end")


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(process)d %(levelname)s %(message)s")
    lab = Connection()
    if sys.argv[1:]:
        serve(lab, *sys.argv[1:])
    else:
        lab.write("end")


if __name__ == "__main__":
    main()

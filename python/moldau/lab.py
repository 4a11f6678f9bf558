"""A client of `moldau lab run --client python`, which starts one process of this for each producer and consumer:

    python3 -m moldau.lab producer|consumer|member BROKERS CA IDENTITY GROUP TOPICS TOPIC:PARTITION...

Standard input is a socket to the lab (cli/lab/load/python.cc). Each line is a request, and the response is any number
of lines and then `end`. P is an index into the partitions of the arguments; keys and values are in hex, or `-` for
none. TOPICS are those of the group, with commas between them.

    start                   no lines
    send ID P KEY VALUE     no response; later `acknowledged ID OFFSET`, `refused ID CODE` or `in-doubt ID CODE`
    flush                   no lines, once all records are reported
    poll                    `assign P OFFSET`, `record P OFFSET KEY VALUE`, `position P OFFSET`
    commit                  `result CODE`
    committed P OFFSET...   `yes` if the group has committed at least these offsets
    close                   no lines

Without arguments it only responds with `end`, which shows that the package can be imported.
"""

import contextlib
import functools
import logging
import socket
import sys
import threading
from concurrent.futures import Future

import moldau
from moldau import errors
from moldau.calls import TopicPartition

_BATCH_BYTES = 16384  # the lab's segments are small
_TIMEOUT_SECONDS = 30.0  # as in the lab's C++ clients
_POLL_SECONDS = 0.1


def _to_word(data: bytes | None) -> str:
    return "-" if data is None else data.hex()


def _from_word(word: str) -> bytes | None:
    return None if word == "-" else bytes.fromhex(word)


class Connection:
    """The socket to the lab. Any thread may write."""

    def __init__(self) -> None:
        self._socket = socket.socket(fileno=0)
        self._lock = threading.Lock()
        self.lines = self._socket.makefile(encoding="ascii")

    def write(self, *lines: str) -> None:
        with self._lock:
            self._socket.sendall("".join(line + "\n" for line in lines).encode())


class Sender:
    def __init__(self, lab: Connection, brokers: str, tls: moldau.Tls | None, tps: list[TopicPartition]) -> None:
        self._lab = lab
        self._tps = tps
        self._producer = moldau.Producer(brokers, tls=tls, batch_bytes=_BATCH_BYTES, max_block=_TIMEOUT_SECONDS,
                                         delivery_timeout=_TIMEOUT_SECONDS)

    def send(self, number: str, index: str, key: str, value: str) -> None:
        topic, partition = self._tps[int(index)]
        try:
            future = self._producer.deliver(topic, _from_word(value), key=_from_word(key), partition=partition)
        except moldau.Error as error:
            self._lab.write(f"refused {number} {error.code}")
        else:
            future.add_done_callback(functools.partial(self._report, number))

    def flush(self) -> list[str]:
        self._producer.flush()
        return []

    def close(self) -> list[str]:
        self._producer.close()
        return []

    def _report(self, number: str, future: Future[moldau.Position]) -> None:
        try:
            self._lab.write(f"acknowledged {number} {future.result().offset}")
        except moldau.Error as error:
            self._lab.write(f"in-doubt {number} {error.code}")


class Receiver:
    """Reads all partitions from offset 0, or its share of the topics if there is a group."""

    def __init__(self, brokers: str, tls: moldau.Tls | None, tps: list[TopicPartition], group: str,
                 topics: list[str]) -> None:
        self._tps = tps
        self._is_member = bool(group)
        self._next: dict[TopicPartition, int] = {} if group else dict.fromkeys(tps, 0)  # after the last record
        self._consumer = moldau.Consumer(brokers, *topics, group=group, tls=tls, max_block=_TIMEOUT_SECONDS)
        for tp in self._next:
            self._consumer.assign(*tp, start=0)

    def poll(self) -> list[str]:
        lines = [line for record in self._receive() for line in self._describe(record)]
        positions = {tp: self._consumer.position(*tp) for tp in self._consumer.assignment()}
        return lines + [f"position {self._tps.index(tp)} {offset}"
                        for tp, offset in positions.items() if offset >= 0]

    def commit(self) -> list[str]:
        try:
            self._consumer.commit()
        except moldau.Error as error:
            return [f"result {error.code}"]
        return ["result 0"]

    def committed(self, *words: str) -> list[str]:
        with contextlib.suppress(moldau.Error):
            if all((self._consumer.committed(*self._tps[int(index)]) or 0) >= int(end)
                   for index, end in zip(words[::2], words[1::2], strict=False)):
                return ["yes"]
        return []

    def close(self) -> list[str]:
        self._consumer.close()
        return []

    def _receive(self) -> list[moldau.Record]:
        try:
            return self._consumer.poll(_POLL_SECONDS)
        except moldau.Error as error:
            logging.warning("%s", error)
            if error.code == errors.OFFSET_OUT_OF_RANGE:  # retention has deleted the records
                self._next.clear()
                for topic, partition in self._consumer.assignment():
                    self._consumer.seek(topic, moldau.OLDEST, partition)
            return []

    def _describe(self, record: moldau.Record) -> list[str]:
        tp = record.topic, record.partition
        where = f"{self._tps.index(tp)} {record.offset}"
        # The consumer does not report assignment changes, so a jump in offsets means that the partition was reassigned.
        assigned = tp not in self._next or (self._is_member and self._next[tp] != record.offset)
        self._next[tp] = record.offset + 1
        return [f"assign {where}"] * assigned + [f"record {where} {_to_word(record.key)} {_to_word(record.value)}"]


def serve(lab: Connection, role: str, brokers: str, ca: str, identity: str, group: str, topics: str,
          *partitions: str) -> None:
    tls = moldau.Tls(ca, identity, identity) if ca else None
    tps = [(topic, int(number)) for topic, _, number in (one.partition(":") for one in partitions)]
    client: Sender | Receiver
    if role == "producer":
        client = Sender(lab, brokers, tls, tps)
    elif role == "member":
        client = Receiver(brokers, tls, tps, group, topics.split(","))
    else:
        client = Receiver(brokers, tls, tps, "", [])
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

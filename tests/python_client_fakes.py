"""In-process fake brokers for the tests of the Python client."""

import concurrent.futures
import gzip
import itertools
import os
import queue
import random
import struct
import subprocess
import sys
import threading

import grpc
import moldau
from moldau import crc32c, errors
from moldau.messages import METHODS


def run(program):
    """Runs a program in a new process, and returns its output."""
    ended = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=60,
                           env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)})
    assert ended.returncode == 0, ended.stderr
    return ended.stdout


class Reader:
    """Reads the primitive types of a record batch."""

    def __init__(self, data):
        self.data = data
        self.at = 0

    def take(self, count):
        self.at += count
        assert self.at <= len(self.data)
        return self.data[self.at - count:self.at]

    def number(self):
        out = shift = 0
        while True:
            byte, = self.take(1)
            out |= (byte & 0x7F) << shift
            shift += 7
            if byte < 0x80:
                return out >> 1 ^ -(out & 1)

    def text(self):
        size = self.number()
        return None if size < 0 else self.take(size)


def records_in(data):
    """(producer id, epoch, sequence), and (timestamp, key, value, headers) of each record."""
    offset, length, _, magic, crc, attributes, last, first_ms, newest_ms, *numbers, count = struct.unpack(
        ">qiibIhiqqqhii", data[:61])
    assert (offset, length, magic, last) == (0, len(data) - 12, 2, count - 1)
    assert crc == crc32c.crc32c(data[21:])
    reader, records = Reader({0: bytes, 1: gzip.decompress}[attributes](data[61:])), []
    for index in range(count):
        end = reader.number() + reader.at
        assert reader.take(1) == b"\0"
        timestamp = first_ms + reader.number()
        assert reader.number() == index
        records.append((timestamp, reader.text(), reader.text(),
                        [(reader.text(), reader.text()) for _ in range(reader.number())]))
        assert reader.at == end
    assert reader.at == len(reader.data) and newest_ms == max(timestamp for timestamp, *_ in records)
    return tuple(numbers), records


class Lost(grpc.RpcError):
    def code(self):
        return grpc.StatusCode.UNAVAILABLE

    def details(self):
        return "the connection was lost"


class Topic:
    """The metadata that all fake brokers share."""

    def __init__(self, partitions=1):
        self.partitions = partitions
        self.topic_id = b"1"
        self.brokers = {}  # their addresses, by id
        self.called_at = set()  # addresses
        self.leaderless = set()  # partitions
        self.waiting = []  # see Unary

    def recreate(self, partitions):
        """With 0 partitions, the topic is only deleted."""
        self.partitions = partitions
        self.topic_id += b"1"

    def unary_unary(self, path, *_):
        return Unary(getattr(self, path.rpartition("/")[2]), self.waiting)

    def close(self):
        pass

    def Metadata(self, request, timeout):
        partitions = [{"index": index, "leader": {"id": -1 if index in self.leaderless else 0}}
                      for index in range(self.partitions)]
        return METHODS["Metadata"].reply(
            brokers=[{"id": broker, "address": address} for broker, address in self.brokers.items()],
            topics=[{"name": name, "topic_id": self.topic_id, "partitions": partitions,
                     "error_code": 0 if partitions else errors.UNKNOWN_TOPIC_OR_PARTITION} for name in request.topics])

    def error_of(self, request):
        """The error code for a request to a partition."""
        if request.topic_id != self.topic_id:
            return errors.UNKNOWN_TOPIC_ID
        return 0 if request.partition < self.partitions else errors.UNKNOWN_TOPIC_OR_PARTITION


class Leader(Topic):
    """Accepts each sequence of a producer once, as brokers do, and drops connections. All partitions share one log."""

    def __init__(self, seed=0, loss_rate=0.0, partitions=1):
        super().__init__(partitions)
        self.random = random.Random(seed)
        self.loss_rate = loss_rate
        self.producers = itertools.count()
        self.newest = {}  # by producer and partition: epoch, first sequence and offset of the last batch, next sequence
        self.log = []
        self.reject = lambda records: 0
        self.max_bytes = 1 << 20  # of a batch
        self.rejected = 0  # batches that were larger
        self.bundles = []  # their sizes

    def recreate(self, partitions):
        super().recreate(partitions)
        self.newest, self.log = {}, []

    def unary_stream(self, *_):
        return self.ProduceStream

    def ProduceStream(self, request, timeout):
        """The first response comes by itself, as it usually does."""
        self.bundles.append(len(request.bundle))
        first, *others = (self.Produce(one, timeout) for one in request.bundle)
        return [first, METHODS["Produce"].reply(bundle=others)]

    def InitProducerId(self, request, timeout):
        return METHODS["InitProducerId"].reply(producer_id=next(self.producers))

    def Produce(self, request, timeout):
        if self.random.random() < self.loss_rate:
            raise Lost
        (producer, epoch, sequence), records = records_in(request.batch)
        error = self.error_of(request) or self.reject(records)
        if error:
            return METHODS["Produce"].reply(error_code=error, error_message="refused")
        if len(request.batch) > self.max_bytes:
            self.rejected += 1
            return METHODS["Produce"].reply(error_code=errors.MESSAGE_TOO_LARGE, error_message="too large")
        known, first, offset, following = self.newest.get((producer, request.partition), (-1, 0, 0, sequence))
        if epoch > known >= 0:
            following = 0
        if epoch == known and (sequence, (sequence + len(records)) % 2 ** 31) == (first, following):
            return METHODS["Produce"].reply(base_offset=offset)
        if epoch < known or sequence != following:
            return METHODS["Produce"].reply(error_code=errors.OUT_OF_ORDER_SEQUENCE_NUMBER)
        offset = len(self.log)
        self.newest[producer, request.partition] = epoch, sequence, offset, (sequence + len(records)) % 2 ** 31
        self.log += [value for _, _, value, _ in records]
        if self.random.random() < self.loss_rate:
            raise Lost
        return METHODS["Produce"].reply(base_offset=offset)


class Membership:
    """A JoinGroup call."""

    def __init__(self):
        self.replies = queue.SimpleQueue()
        self.handled = threading.Semaphore(0)  # released once per reply

    def __iter__(self):
        while (reply := self.replies.get()) is not None:
            if isinstance(reply, Lost):
                raise reply
            yield reply
            self.handled.release()

    def cancel(self):
        self.replies.put(None)

    def result(self):
        raise Lost


class Unary:
    """A blocking or asynchronous call. If it has no response yet, it is added to `waiting` to be retried."""

    def __init__(self, respond, waiting):
        self.respond = respond
        self.waiting = waiting

    def __call__(self, request, timeout):
        return self.respond(request, timeout)

    def future(self, request, timeout):
        call = concurrent.futures.Future()

        def attempt():
            reply = self.respond(request, timeout)
            if reply is None:
                self.waiting.append(attempt)
            elif call.set_running_or_notify_cancel():
                call.set_result(reply)

        attempt()
        return call


class Group(Topic):
    """The broker of a group that has one member. Each partition has three records."""

    def __init__(self, partitions=1):
        super().__init__(partitions)
        self.calls = []
        self.committed = {}  # offsets by partition
        self.left = []  # members
        self.end = 3  # the log end offset
        self.generations = itertools.count(1)
        self.assigned = None  # the partitions of an incremental member; None: the group is classic
        self.owned = []  # according to the last JoinGroup request

    def recreate(self, partitions):
        super().recreate(partitions)
        self.retry_waiting()

    def retry_waiting(self):
        waiting, self.waiting[:] = self.waiting[:], []
        for attempt in waiting:
            attempt()

    def unary_stream(self, *_):
        def join(request):
            self.calls.append(Membership())
            self.owned = sorted(row.partition for row in request.owned)
            if self.assigned is not None:
                self.assign(*self.assigned, revoked=False)
                return self.calls[-1]
            self.send_reply(generation_id=next(self.generations), partitions=[
                {"topic": "topic", "partition": partition} for partition in range(self.partitions)])
            return self.calls[-1]
        return join

    def assign(self, *partitions, revoked=True):
        self.assigned = partitions
        self.send_reply(generation_id=5 * next(self.generations), incremental=True, revoked=revoked,
                        partitions=[{"topic": "topic", "partition": partition} for partition in partitions])

    def send_reply(self, **reply):
        self.calls[-1].replies.put(METHODS["JoinGroup"].reply(member_id="member", **reply))

    def close(self):
        for call in self.calls:
            call.cancel()

    def LeaveGroup(self, request, timeout):
        self.left.append(request.member_id)
        return METHODS["LeaveGroup"].reply()

    def OffsetFetch(self, request, timeout):
        return METHODS["OffsetFetch"].reply(offsets=[
            {"topic": "topic", "partition": row.partition, "offset": self.committed.get(row.partition, -1)}
            for row in request.partitions])

    def OffsetCommit(self, request, timeout):
        assert (request.member_id, request.generation_id) == (("member", len(self.calls)) if self.calls else ("", 0))
        self.committed.update({row.partition: row.offset for row in request.offsets})
        return METHODS["OffsetCommit"].reply(offsets=request.offsets)

    def ListOffsets(self, request, timeout):
        return METHODS["ListOffsets"].reply(offset={moldau.OLDEST: 0, moldau.NEWEST: self.end}[request.timestamp_ms])

    def Fetch(self, request, timeout):
        offsets = range({moldau.OLDEST: 0, moldau.NEWEST: self.end}.get(request.offset, request.offset), self.end)
        if request.offset > self.end:
            return METHODS["Fetch"].reply(error_code=errors.OFFSET_OUT_OF_RANGE, error_message="out of range")
        if error := self.error_of(request):
            return METHODS["Fetch"].reply(error_code=error, error_message="refused")
        return METHODS["Fetch"].reply(records=[{"offset": offset, "value": b"%d" % offset} for offset in offsets],
                                      next_offset=self.end, leader={"id": 0}
                                      ) if offsets or not request.max_wait_ms else None

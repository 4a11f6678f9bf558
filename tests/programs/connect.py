#!/usr/bin/env python3
"""./dev program connect: Kafka Connect copies numbers, exactly once, while workers and brokers are killed.

    ./dev program connect --minutes 10        exit code 0: each number appears once, in order; 1: otherwise

One of two workers in exactly-once mode runs the source connector. Every ten seconds that worker or a broker,
alternately, is killed (-9) and restarted.
"""

import itertools
import json
import subprocess
import sys
import time
import urllib.error
import urllib.request

from tests.programs import session

NUMBERS_PER_SECOND = 400
TOPIC = "numbers"
WORKERS = (0, 1)
WORKER = """bootstrap.servers={bootstrap}
group.id=connect
listeners=http://127.0.0.1:{port}
exactly.once.source.support=enabled
plugin.discovery=service_load
config.storage.topic=connect-configs
offset.storage.topic=connect-offsets
offset.storage.partitions=4
status.storage.topic=connect-status
key.converter=org.apache.kafka.connect.storage.StringConverter
value.converter=org.apache.kafka.connect.storage.StringConverter
session.timeout.ms=6000
heartbeat.interval.ms=1000
scheduled.rebalance.max.delay.ms=0
"""


class Connect(session.Session):
    topics = (TOPIC, "connect-configs", "connect-offsets", "connect-status", "__consumer_offsets",
              "__transaction_state")

    def rest_port(self, worker: int) -> int:
        return self.options.port + 5 + worker

    def start_worker(self, worker: int) -> None:
        properties = self.folder / f"worker-{worker}.properties"
        properties.write_text(WORKER.format(bootstrap=self.nodes.addresses(), port=self.rest_port(worker)),
                              encoding="utf-8")
        self.workers[worker] = self.run_java(f"worker-{worker}.log", "org.apache.kafka.connect.cli.ConnectDistributed",
                                             properties, stdout=subprocess.DEVNULL)

    def call_rest_api(self, path: str, body: object = None) -> dict | None:
        """The response of the first worker that serves the request, or None if none does."""
        for worker in WORKERS:
            request = urllib.request.Request(f"http://127.0.0.1:{self.rest_port(worker)}/{path}",
                                             data=json.dumps(body).encode() if body else None,
                                             headers={"Content-Type": "application/json"})
            try:
                with urllib.request.urlopen(request, timeout=30) as response:
                    return json.load(response)
            except (OSError, urllib.error.HTTPError):
                continue
        return None

    def task_worker(self) -> int | None:
        """The worker that runs the task, or None."""
        status = self.call_rest_api("connectors/numbers/status")
        for task in status["tasks"] if status else ():
            if task["state"] == "FAILED":
                raise session.CheckFailed(f"the task has failed: {task.get('trace', '')}")
            if task["state"] == "RUNNING":
                return int(task["worker_id"].rsplit(":", 1)[1]) - self.rest_port(0)
        return None

    def kill_worker(self) -> None:
        worker = session.until(lambda: self.task_worker() is not None and (self.task_worker(),), "the task runs")[0]
        self.report(f"killing worker {worker}, which has the task")
        self.workers[worker].kill()
        self.workers[worker].wait()
        self.start_worker(worker)

    def act(self) -> bool:
        self.workers: dict[int, subprocess.Popen[str]] = {}
        count = int(60 * self.options.minutes * NUMBERS_PER_SECOND)
        for worker in WORKERS:
            self.start_worker(worker)
        config = {"connector.class": "moldau.NumberSource", "topic": TOPIC, "count": str(count),
                  "rate": str(NUMBERS_PER_SECOND), "exactly.once.support": "required",
                  "topic.creation.default.partitions": "1", "topic.creation.default.replication.factor": "3"}
        session.until(lambda: self.call_rest_api("connectors", {"name": "numbers", "config": config}),
                      "the connector is made", session.END_SECONDS, pause=0.5)
        self.report("the connector is made")
        reader = Reader(self.nodes.addresses(), count)
        kills, before = itertools.cycle((self.kill_worker, self.kill_broker)), 0
        while not reader.read(self.options.kill_every):
            # A worker is slow to start, so wait for progress between kills.
            if reader.next > before and self.may_kill():
                before = reader.next
                next(kills)()
        self.report(f"all {count} numbers are there, each once")
        return True


class Reader:
    """Reads the committed numbers, which must arrive in order, each once."""

    def __init__(self, bootstrap: str, count: int) -> None:
        self.count, self.next = count, 0
        self.consumer = session.reader(bootstrap, [(TOPIC, 0)])
        self.last_record_at = time.monotonic()

    def read(self, seconds: float) -> bool:
        """Reads for up to `seconds`; returns whether the last number has arrived."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and self.next < self.count:
            message = self.consumer.poll(0.1)
            if message is None or message.error():
                if time.monotonic() - self.last_record_at > session.END_SECONDS:
                    raise session.CheckFailed(f"nothing came for {session.END_SECONDS} s after {self.next - 1}")
                continue
            self.last_record_at = time.monotonic()
            if message.value() != b"%d" % self.next:
                raise session.CheckFailed(
                    f"{message.value()!r} at offset {message.offset()}, where {self.next} must be")
            self.next += 1
        return self.next == self.count


if __name__ == "__main__":
    sys.exit(session.run(Connect, session.parser((__doc__ or "").splitlines()[0]).parse_args()))

"""The programs of examples/kafka, each killed midway and restarted. Their results must still be exact."""

import contextlib
import http.server
import json
import os
import pathlib
import signal
import socket
import sqlite3
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator

import confluent_kafka
import pytest

from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

EXAMPLES = ROOT / "examples/kafka"
KILL_AT_CALL = pathlib.Path(__file__).with_name("kill_at_call.py")
PYTHON = sys.executable
MINUTE_MS = 60_000


@pytest.fixture(scope="module")
def kafka(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("examples") / "cluster", brokers=3)
    cluster.start("--set=group.initial.rebalance.delay.ms=0", "--set=group.min.session.timeout.ms=100")
    yield cluster
    cluster.close()


def send(kafka: Cluster, topic: str, *values: object, **options: object) -> None:
    """Sends each value as JSON. A pair is (key, value)."""
    producer = confluent_kafka.Producer({"bootstrap.servers": kafka.address()})
    for value in values:
        key, value = value if isinstance(value, tuple) else (None, value)
        producer.produce(topic, value if isinstance(value, str) else json.dumps(value), key, **options)
    assert producer.flush(TIMEOUT_SECONDS) == 0


def read(kafka: Cluster, topic: str) -> list[confluent_kafka.Message]:
    """Reads all committed records."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": kafka.address(), "group.id": "none",
                                         "enable.auto.commit": False, "enable.partition.eof": True,
                                         "fetch.wait.max.ms": 10})
    partitions = consumer.list_topics(topic).topics[topic].partitions
    consumer.assign([confluent_kafka.TopicPartition(topic, partition, 0) for partition in partitions])
    records = []
    ends = 0
    while ends < len(partitions):
        record = consumer.poll(TIMEOUT_SECONDS)
        if record.error():
            assert record.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, record.error()
            ends += 1
        else:
            records.append(record)
    consumer.close()
    return records


def wait_for_group(kafka: Cluster, group: str, topic: str) -> None:
    """Waits until the group has committed the end offsets of the topic."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": kafka.address(), "group.id": group})
    partitions = [confluent_kafka.TopicPartition(topic, partition)
                  for partition in consumer.list_topics(topic).topics[topic].partitions]
    ends = [consumer.get_watermark_offsets(partition)[1] for partition in partitions]
    wait_until(lambda: [max(0, position.offset) for position in consumer.committed(partitions)] == ends,
               f"{group} is at the end")
    consumer.close()


def kill(kafka: Cluster, when: str, program: str, *arguments: object) -> None:
    """Runs the program until it is killed at the call that `when` names."""
    process = subprocess.run([PYTHON, KILL_AT_CALL, *when.split(), EXAMPLES / program, *map(str, arguments),
                              "--brokers", kafka.address()], timeout=TIMEOUT_SECONDS, check=False)
    assert process.returncode == -signal.SIGKILL


@contextlib.contextmanager
def running(kafka: Cluster, program: str, *arguments: object, grpc: bool = False) -> Iterator[subprocess.Popen]:
    """Runs the program until Ctrl-C. Restores SIGINT first, which is ignored in the background of a script."""
    signal.signal(signal.SIGINT, signal.default_int_handler)
    brokers = f"127.0.0.1:{controller_port(kafka.port)}" if grpc else kafka.address()
    with subprocess.Popen([PYTHON, EXAMPLES / program, *map(str, arguments), "--brokers", brokers],
                          env={**os.environ, "PYTHONPATH": str(ROOT / "python")}, stdout=subprocess.PIPE,
                          text=True) as process:
        try:
            yield process
            assert process.poll() is None, "it has ended by itself"
        finally:
            process.send_signal(signal.SIGINT)
        assert process.wait(TIMEOUT_SECONDS) == 0


@contextlib.contextmanager
def serving(handle: Callable[[str, str, str], int]) -> Iterator[str]:
    """Yields the URL of a web server that responds with the status handle(path, body, idempotency key)."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
            self.send_response(handle(f"{self.command} {self.path}", body, self.headers.get("Idempotency-Key", "")))
            self.end_headers()

        do_PUT = do_DELETE = do_POST

        def log_message(self, *_: object) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def rows(path: pathlib.Path, query: str) -> list[tuple]:
    with contextlib.closing(sqlite3.connect(path, timeout=TIMEOUT_SECONDS)) as database:
        return database.execute(query).fetchall()


def test_analytics_count_each_view_once(kafka: Cluster, tmp_path: pathlib.Path) -> None:
    kafka("topic", "create", "views", "--partitions", 3, "-c", "retention.ms=-1")  # the views have timestamps in 1970
    database = tmp_path / "views.db"
    home, cart = {"page": "/home"}, {"page": "/cart"}
    send(kafka, "views", *[home] * 20, *[cart] * 5, timestamp=MINUTE_MS)
    kill(kafka, "before Consumer commit 1", "analytics.py", database)
    assert rows(database, "SELECT sum(views) FROM counts") != [(None,)]
    send(kafka, "views", *[home] * 7, timestamp=2 * MINUTE_MS)
    with running(kafka, "analytics.py", database):
        wait_for_group(kafka, "analytics", "views")
    assert rows(database, "SELECT * FROM counts ORDER BY minute, page") == [
        ("1970-01-01 00:01", "/cart", 5), ("1970-01-01 00:01", "/home", 20), ("1970-01-01 00:02", "/home", 7)]


def test_logs_are_stored_line_by_line(kafka: Cluster, tmp_path: pathlib.Path) -> None:
    kafka("topic", "create", "logs")
    log, database = tmp_path / "app.log", tmp_path / "logs.db"
    lines = [f"line {number}" for number in range(30)]
    log.write_text("".join(f"{line}\n" for line in lines[:10]))
    kill(kafka, "after Producer flush 1", "log_send.py", log)
    with log.open("a") as more:
        more.write("".join(f"{line}\n" for line in lines[10:20]))
    os.utime(log, (0, 0))
    log.rename(tmp_path / "app.log.1")
    log.write_text("".join(f"{line}\n" for line in lines[20:]))
    with running(kafka, "log_send.py", log):
        kill(kafka, "before Consumer commit 1", "log_store.py", database)
        with running(kafka, "log_store.py", database):
            query = "SELECT line FROM lines ORDER BY position"
            wait_until(lambda: rows(database, query)[-1:] == [(lines[-1],)], "the last line is there")
            wait_for_group(kafka, "log-store", "logs")
    assert [line for line, in rows(database, query)] == lines
    assert len(read(kafka, "logs")) == 40  # the first ten are duplicated


def test_media_arrive_whole(kafka: Cluster, tmp_path: pathlib.Path) -> None:
    kafka("topic", "create", "media")
    film, site = tmp_path / "film.mp4", tmp_path / "site"
    film.write_bytes(os.urandom(1_200_000))
    site.mkdir()
    kill(kafka, "before Producer flush 1", "media.py", "send", film)
    subprocess.run([PYTHON, EXAMPLES / "media.py", "send", film, "--brokers", kafka.address()], check=True,
                   timeout=TIMEOUT_SECONDS)
    kill(kafka, "before Consumer commit 2", "media.py", "receive", site)
    with running(kafka, "media.py", "receive", site) as receiver:
        wait_for_group(kafka, f"media-{socket.gethostname()}", "media")
        assert receiver.stdout.readline() == f"{site / 'film.mp4'} is complete\n"
    assert (site / "film.mp4").read_bytes() == film.read_bytes()


def test_recommendations_follow_views(kafka: Cluster) -> None:
    kafka("topic", "create", "similar", "recommendations", "--config", "cleanup.policy=compact")
    kafka("topic", "create", "clicks", "--partitions", 3)
    send(kafka, "similar", ("tea", ["milk"]), ("cup", ["plate"]), ("tea", ["teapot", "honey"]))
    send(kafka, "clicks", ("ann", "cup"), ("bob", "tea"))
    kill(kafka, "before Consumer commit 1", "recommendations.py")
    send(kafka, "clicks", ("ann", "tea"), ("ann", "unknown"))
    with running(kafka, "recommendations.py"):
        wait_for_group(kafka, "recommendations", "clicks")
    newest = {record.key(): json.loads(record.value()) for record in read(kafka, "recommendations")}
    assert newest == {name: {"because": "tea", "items": ["teapot", "honey"]} for name in (b"ann", b"bob")}


def test_services_handle_each_event_once(kafka: Cluster) -> None:
    kafka("topic", "create", "orders", "invoices", "parcels", "--partitions", 2)
    orders = [(name, {"item": f"{name} {number}", "cents": 100}) for number in range(10) for name in ("ann", "bob")]
    send(kafka, "orders", *orders[:10])
    kill(kafka, "before Producer commit_transaction 1", "services.py", "billing")
    send(kafka, "orders", *orders[10:])
    with running(kafka, "services.py", "billing"), running(kafka, "services.py", "shipping"):
        wait_for_group(kafka, "billing", "orders")
        wait_until(lambda: len(read(kafka, "parcels")) >= len(orders), "all parcels are sent")
    for topic in ("invoices", "parcels"):
        items = [json.loads(record.value())["item"] for record in read(kafka, topic)]
        assert sorted(items) == sorted(order["item"] for _, order in orders)
        for name in ("ann", "bob"):
            assert [item for item in items if name in item] == [f"{name} {number}" for number in range(10)]


def test_payments_are_booked_once(kafka: Cluster, tmp_path: pathlib.Path) -> None:
    kafka("topic", "create", "payments", "--partitions", 3)
    database = tmp_path / "accounts.db"
    payments = [{"id": f"p{number}", "account": "ann", "cents": number} for number in range(10)]
    send(kafka, "payments", *payments)
    kill(kafka, "before Consumer commit 1", "idempotent.py", database)
    send(kafka, "payments", *payments[5:], {"id": "p10", "account": "bob", "cents": 7})
    with running(kafka, "idempotent.py", database):
        wait_for_group(kafka, "accounts", "payments")
    assert rows(database, "SELECT * FROM accounts ORDER BY name") == [("ann", 45), ("bob", 7)]


def test_a_failed_event_is_retried_and_then_dead_lettered(kafka: Cluster) -> None:
    kafka("topic", "create", "events")
    kafka("topic", "create", "dlq.events", "--set", "errors.deadletterqueue.group.enable=true")
    kafka("group", "config", "events-hook", *(f"--set={setting}" for setting in (
        "share.auto.offset.reset=earliest", "share.delivery.count.limit=3", "share.redelivery.backoff.ms=100",
        "errors.deadletterqueue.topic.name=dlq.events", "errors.deadletterqueue.copy.record.enable=true")))
    failures = {"late": 2, "never": 1000}
    delivered: dict[str, set[str]] = {}

    def handle(_: str, body: str, key: str) -> int:
        failures[body] = failures.get(body, 0) - 1
        if failures[body] >= 0:
            return 503
        delivered.setdefault(body, set()).add(key)
        return 200

    send(kafka, "events", "one", "never", "late", "two")
    with serving(handle) as url, running(kafka, "retries.py", "events", url, grpc=True):
        wait_until(lambda: read(kafka, "dlq.events") and len(delivered) == 3, "all are done or dead")
    assert delivered == {"one": {"events-0-0"}, "late": {"events-0-2"}, "two": {"events-0-3"}}
    assert [record.value() for record in read(kafka, "dlq.events")] == [b"never"]
    assert failures["never"] == 1000 - 3


def test_trips_are_booked_whole_or_not_at_all(kafka: Cluster) -> None:
    kafka("topic", "create", "trips", "trip-results")
    booked: set[str] = set()
    out_of_order = ["PUT /car/t3"]

    def handle(request: str, _: str, __: str) -> int:
        method, path = request.split()
        if request in out_of_order:
            out_of_order.remove(request)
            return 503
        if method == "PUT" and path == "/car/t2":
            return 409
        if method == "DELETE" and path not in booked:
            return 404
        (booked.add if method == "PUT" else booked.remove)(path)
        return 200

    send(kafka, "trips", *({"id": trip} for trip in ("t1", "t2", "t3")))
    with serving(handle) as address:
        kill(kafka, "before Producer commit_transaction 2", "compensation.py", address)
        stopped = subprocess.run([PYTHON, EXAMPLES / "compensation.py", address, "--brokers", kafka.address()],
                                 timeout=TIMEOUT_SECONDS, stderr=subprocess.PIPE, text=True, check=False)
        assert stopped.returncode == 1 and "503" in stopped.stderr
        with running(kafka, "compensation.py", address):
            wait_for_group(kafka, "trips", "trips")
    assert booked == {f"/{service}/{trip}" for service in ("flight", "hotel", "car") for trip in ("t1", "t3")}
    assert [json.loads(record.value()) for record in read(kafka, "trip-results")] == [
        {"id": "t1", "result": "booked"}, {"id": "t2", "result": "cancelled", "refused_by": "car"},
        {"id": "t3", "result": "booked"}]

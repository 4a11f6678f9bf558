"""The common harness of this folder: runs a program on three brokers, injects faults, and reports a verdict."""

import argparse
import pathlib
import random
import shutil
import subprocess
import tempfile
import time
from collections.abc import Collection

import confluent_kafka

from tests.harness.apache_kafka import Kafka, install_kafka
from tests.harness.nodes import ALL, Moldau, Nodes, healthy
from tests.harness.paths import BINARY
from tests.harness.waiting import until
from tests.programs import java
from tests.support.kills import taken_over
from tests.support.node_client import NONE, TOPIC_EXISTS

DOWNTIME_SECONDS = 1.0
END_SECONDS = 300  # a timeout that is ample even on a busy machine
SETTINGS = """default.replication.factor=3
min.insync.replicas=2
group.initial.rebalance.delay.ms=0
group.streams.initial.rebalance.delay.ms=0
group.streams.min.session.timeout.ms=6000
group.streams.session.timeout.ms=6000
group.streams.min.heartbeat.interval.ms=1000
group.streams.heartbeat.interval.ms=1000
group.streams.num.standby.replicas=1
"""


class CheckFailed(Exception):
    """A check has failed."""


def parser(description: str) -> argparse.ArgumentParser:
    out = argparse.ArgumentParser(description=description)
    out.add_argument("--minutes", type=float, default=5, help="of load; then the end")
    out.add_argument("--seed", type=int, default=random.SystemRandom().getrandbits(31))
    out.add_argument("--kill-every", type=float, default=10, metavar="SECONDS",
                     help="or as soon as all replicas are in sync again, if that takes longer")
    out.add_argument("--kills", type=int, default=10 ** 6, help="so many at most")
    out.add_argument("--broker", choices=["moldau", "kafka"], default="moldau",
                     help="Apache Kafka: what is right there and wrong here is Moldau's")
    out.add_argument("--port", type=int, default=22290, help="the first of three")
    out.add_argument("--keep", type=pathlib.Path, help="the folder for everything, kept whatever happens")
    return out


def cluster(options: argparse.Namespace, folder: pathlib.Path) -> Nodes:
    if options.broker == "moldau":
        return Moldau(BINARY, folder / "brokers", options.port)
    return Kafka(install_kafka(), folder / "brokers", options.port)


Partitions = Collection[tuple[str, int]]


def consumer(bootstrap: str, isolation: str, **settings: object) -> confluent_kafka.Consumer:
    return confluent_kafka.Consumer({
        "bootstrap.servers": bootstrap, "group.id": "reader", "auto.offset.reset": "earliest",
        "enable.auto.commit": False, "isolation.level": isolation, "log_level": 0, **settings})


def reader(bootstrap: str, partitions: Partitions, **settings: object) -> confluent_kafka.Consumer:
    """A read_committed consumer, assigned to the beginning of each partition."""
    out = consumer(bootstrap, "read_committed", **settings)
    out.assign([confluent_kafka.TopicPartition(*pair, confluent_kafka.OFFSET_BEGINNING) for pair in partitions])
    return out


def ends(bootstrap: str, partitions: Partitions, isolation: str) -> dict[tuple[str, int], int]:
    """Each partition's last stable offset (read_committed) or high watermark (read_uncommitted)."""
    client = consumer(bootstrap, isolation)
    out = {pair: client.get_watermark_offsets(confluent_kafka.TopicPartition(*pair), timeout=60)[1]
           for pair in partitions}
    client.close()
    return out


class Session:
    topics: tuple[str, ...] = ()  # must be fully in sync again before the next broker is killed
    victims: tuple[int, ...] = ALL  # the brokers that may be killed or frozen
    install = staticmethod(java.install)

    def __init__(self, options: argparse.Namespace, folder: pathlib.Path) -> None:
        self.options, self.folder = options, folder
        self.nodes = cluster(options, folder)
        self.random = random.Random(options.seed)
        self.started_at = time.monotonic()
        self.programs: list[subprocess.Popen[str]] = []  # every process that was started
        self.kills = 0
        self.next_kill = 0.0

    def act(self) -> bool:
        """Runs the program; returns whether it behaved correctly."""
        raise NotImplementedError

    def report(self, text: str) -> None:
        print(f"[{time.monotonic() - self.started_at:6.1f}s] {text}", flush=True)

    def run_java(self, log: str, main: str, *arguments: object, **streams: int) -> subprocess.Popen[str]:
        program = java.start(self.folder / log, main, *arguments, **streams)
        self.programs.append(program)
        return program

    def start_brokers(self) -> None:
        self.nodes.make(SETTINGS)
        self.nodes.start()
        healthy(self.nodes)
        self.report(f"seed {self.options.seed}: three brokers of {self.nodes.name} {self.nodes.version()}")

    def make_topics(self, names: Collection[str], partitions: int) -> None:
        client = self.nodes.client(0)
        until(lambda: {*client.create_topics(names, partitions, len(ALL))} <= {NONE, TOPIC_EXISTS},
              "the topics are made", END_SECONDS, 0.05)
        client.close()
        self.settle(names)

    def may_kill(self) -> bool:
        """Counts a kill, and returns whether --kills allows it."""
        self.kills += 1
        return self.kills <= self.options.kills

    def time_to_kill(self) -> bool:
        """Whether --kill-every has elapsed since the last kill (or the first call), and --kills allows another."""
        now = time.monotonic()
        self.next_kill = self.next_kill or now + self.options.kill_every
        if now < self.next_kill or not self.may_kill():
            return False
        self.next_kill = now + self.options.kill_every
        return True

    def kill_broker(self) -> None:
        """Kills a broker (-9), and restarts it shortly afterwards."""
        node = self.random.choice(self.victims)
        self.report(f"killing broker {node}")
        self.nodes.kill(node)
        time.sleep(DOWNTIME_SECONDS)
        self.nodes.start(node)
        self.wait_for_return(node)

    def freeze_broker(self, seconds: float) -> None:
        """Stops a broker (SIGSTOP) until others lead its partitions, and for `seconds` more."""
        node = self.random.choice(self.victims)
        self.report(f"freezing broker {node}")
        taken_over(self.nodes, node, self.topics, self.nodes.pause)
        time.sleep(seconds)
        self.nodes.resume(node)
        self.wait_for_return(node)

    def wait_for_return(self, node: int) -> None:
        started = time.monotonic()
        self.settle()
        self.report(f"broker {node} is in sync {time.monotonic() - started:.1f} s after its return")

    def settle(self, topics: Collection[str] = ()) -> None:
        healthy(self.nodes)
        for topic in topics or self.topics:
            until(lambda topic=topic: self.in_sync(topic), f"{topic} has all replicas in sync", END_SECONDS, 0.05)

    def in_sync(self, topic: str) -> bool:
        self.nodes.check()
        client = self.nodes.client(0)
        try:
            partitions, _ = client.partitions(topic)
        finally:
            client.close()
        return bool(partitions) and all(leader >= 0 and count == len(ALL) for leader, count in partitions)

    def close(self) -> None:
        for program in self.programs:
            if program.poll() is None:
                program.kill()
                program.wait()
        self.nodes.end()


def run(kind: type[Session], options: argparse.Namespace) -> int:
    """Returns the exit code: 0 on success, 1 if problems were found and printed."""
    kind.install()
    folder = options.keep or pathlib.Path(tempfile.mkdtemp(prefix="moldau-program-"))
    folder.mkdir(parents=True, exist_ok=True)
    session = kind(options, folder)
    passed = False
    try:
        session.start_brokers()
        passed = session.act()
    except (CheckFailed, RuntimeError, subprocess.TimeoutExpired, confluent_kafka.KafkaException) as error:
        session.report(f"WRONG: {error}")
    finally:
        session.close()
    if passed and not options.keep:
        shutil.rmtree(folder, ignore_errors=True)
    else:
        print(f"everything is in {folder}; the seed was {options.seed}")
    return 0 if passed else 1

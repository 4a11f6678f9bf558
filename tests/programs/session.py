"""A program on three brokers that are killed, from its start to a verdict: what those of this folder share."""

import argparse
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Collection

import confluent_kafka
import java

sys.path.insert(1, str(java.ROOT / "bench"))

from asking import NONE, TOPIC_EXISTS, until  # noqa: E402
from brokers import ApacheKafka  # noqa: E402
from kills import healthy, taken_over  # noqa: E402
from nodes import ALL, Kafka, Moldau, Nodes  # noqa: E402

AWAY_SECONDS = 1.0
END_SECONDS = 300  # what nothing takes, even on a machine that is busy
SETTINGS = """default.replication.factor=3
min.insync.replicas=2
group.initial.rebalance.delay.ms=0
"""


class Wrong(Exception):
    """What must not happen."""


def parser(about: str) -> argparse.ArgumentParser:
    out = argparse.ArgumentParser(description=about)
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
        program = os.environ.get("MOLDAU", java.ROOT / "build/release/moldau")
        return Moldau(program, folder / "brokers", options.port)
    libraries = java.ROOT / "build" / "release" / "bench" / "kafka" / "lib"
    ApacheKafka.install(libraries)
    return Kafka(libraries, folder / "brokers", options.port)


Partitions = Collection[tuple[str, int]]


def consumer(bootstrap: str, isolation: str, **settings: object) -> confluent_kafka.Consumer:
    return confluent_kafka.Consumer({
        "bootstrap.servers": bootstrap, "group.id": "reader", "auto.offset.reset": "earliest",
        "enable.auto.commit": False, "isolation.level": isolation, "log_level": 0, **settings})


def reader(bootstrap: str, partitions: Partitions, **settings: object) -> confluent_kafka.Consumer:
    """Reads what is committed in them, from their beginnings."""
    out = consumer(bootstrap, "read_committed", **settings)
    out.assign([confluent_kafka.TopicPartition(*one, confluent_kafka.OFFSET_BEGINNING) for one in partitions])
    return out


def ends(bootstrap: str, partitions: Partitions, isolation: str) -> dict[tuple[str, int], int]:
    """Of each: for readers of committed records the last stable offset, for others the high watermark."""
    asking = consumer(bootstrap, isolation)
    out = {one: asking.get_watermark_offsets(confluent_kafka.TopicPartition(*one), timeout=60)[1] for one in partitions}
    asking.close()
    return out


class Session:
    topics: tuple[str, ...] = ()  # have all replicas in sync again before the next broker is killed
    victims: tuple[int, ...] = ALL  # the brokers that may be killed or frozen
    install = staticmethod(java.install)

    def __init__(self, options: argparse.Namespace, folder: pathlib.Path) -> None:
        self.options, self.folder = options, folder
        self.nodes = cluster(options, folder)
        self.chance = random.Random(options.seed)
        self.began = time.monotonic()
        self.programs: list[subprocess.Popen[str]] = []  # all that were started
        self.kills = 0
        self.next_kill = 0.0

    def act(self) -> bool:
        """Whether the program did as it must."""
        raise NotImplementedError

    def say(self, text: str) -> None:
        print(f"[{time.monotonic() - self.began:6.1f}s] {text}", flush=True)

    def run_java(self, log: str, main: str, *arguments: object, **how: int) -> subprocess.Popen[str]:
        program = java.start(self.folder / log, main, *arguments, **how)
        self.programs.append(program)
        return program

    def start_brokers(self) -> None:
        self.nodes.make()
        for node in ALL:
            with self.nodes.properties(node).open("a", encoding="utf-8") as properties:
                properties.write(SETTINGS)
        self.nodes.start()
        healthy(self.nodes)
        self.say(f"seed {self.options.seed}: three brokers of {self.nodes.name} {self.nodes.version()}")

    def make_topics(self, names: Collection[str], partitions: int) -> None:
        client = self.nodes.client(0)
        until(lambda: {*client.create_topics(names, partitions, len(ALL))} <= {NONE, TOPIC_EXISTS},
              "the topics are made", END_SECONDS, 0.05)
        client.close()
        self.settle(names)

    def may_kill(self) -> bool:
        """Whether one more is wanted; it is counted."""
        self.kills += 1
        return self.kills <= self.options.kills

    def time_to_kill(self) -> bool:
        """Whether --kill-every has passed since it last was, or since this was first asked, and one more is wanted."""
        now = time.monotonic()
        self.next_kill = self.next_kill or now + self.options.kill_every
        if now < self.next_kill or not self.may_kill():
            return False
        self.next_kill = now + self.options.kill_every
        return True

    def kill_broker(self) -> None:
        """One is killed (-9), and soon started again."""
        node = self.chance.choice(self.victims)
        self.say(f"killing broker {node}")
        self.nodes.kill(node)
        time.sleep(AWAY_SECONDS)
        self.nodes.start(node)
        self.wait_for_return(node)

    def freeze_broker(self, seconds: float) -> None:
        """One is stopped (SIGSTOP) until others lead its partitions, and for so many seconds more."""
        node = self.chance.choice(self.victims)
        self.say(f"freezing broker {node}")
        taken_over(self.nodes, node, self.topics, self.nodes.pause)
        time.sleep(seconds)
        self.nodes.resume(node)
        self.wait_for_return(node)

    def wait_for_return(self, node: int) -> None:
        began = time.monotonic()
        self.settle()
        self.say(f"broker {node} is in sync {time.monotonic() - began:.1f} s after its return")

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
    """The exit code: 0 if all is right; 1: something is wrong, and named."""
    kind.install()
    folder = options.keep or pathlib.Path(tempfile.mkdtemp(prefix="moldau-program-"))
    folder.mkdir(parents=True, exist_ok=True)
    session = kind(options, folder)
    right = False
    try:
        session.start_brokers()
        right = session.act()
    except (Wrong, RuntimeError, subprocess.TimeoutExpired, confluent_kafka.KafkaException) as why:
        session.say(f"WRONG: {why}")
    finally:
        session.close()
    if right and not options.keep:
        shutil.rmtree(folder, ignore_errors=True)
    else:
        print(f"everything is in {folder}; the seed was {options.seed}")
    return 0 if right else 1

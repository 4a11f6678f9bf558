"""Three nodes of either system, with the topics of the current load."""

import contextlib
import math
import os
import time

from tests.harness import usage
from tests.harness.nodes import ALL, Nodes, healthy
from tests.harness.waiting import until
from tests.support.node_client import NONE, TOPIC_EXISTS
from tests.support.wire import Body

PARTITIONS = 12
TOPIC_RESOURCE = 2
MAX_TOPIC_PARTITIONS = 1000  # Apache Kafka rejects a topic of 10,000
# Kafka ignores the second option, and erases a deleted topic at once too.
SETTINGS = "min.insync.replicas=2\ndeleted.topic.retention.ms=0\n"
# Bounds the disk. Replacing the topic instead would make Kafka's JVM discard compiled code, and run cold for a minute.
RETENTION = """log.retention.bytes=1
log.retention.check.interval.ms=1000
log.segment.delete.delay.ms=500
log.initial.task.delay.ms=1000
"""
MAX_WAIT_SECONDS = 600  # the section's time limit expires first


class Cluster:
    def __init__(self, nodes: Nodes, replicas: int = len(ALL)) -> None:
        self.nodes, self.name, self.replicas = nodes, nodes.name, replicas
        self.topics: dict[str, int] = {}  # with their partition counts
        self.created = 0
        self.has_served = False  # any load, since its start

    def is_running(self) -> bool:
        return [process.poll() for process in self.nodes.processes.values()] == [None] * len(ALL)

    def start(self, settings: str) -> float:
        """Starts new nodes. Returns the seconds until all serve and have a topic, without Kafka's formatting."""
        self.topics, self.has_served = {}, False
        self.nodes.make(SETTINGS + settings)
        os.sync()
        begin = time.monotonic()
        self.nodes.start()
        healthy(self.nodes)
        self.create_topics(PARTITIONS)
        return time.monotonic() - begin

    def create_topics(self, partitions: int) -> None:
        """Replaces the topics with new ones that have this many partitions in total."""
        self.delete_topics()
        count = math.ceil(partitions / MAX_TOPIC_PARTITIONS)
        for _ in range(count):
            self.created += 1
            self.create_topic(f"load-{self.created}", partitions // count)
        self.wait_until_in_sync()

    def create_topic(self, name: str, partitions: int) -> None:
        self.topics[name] = partitions
        with contextlib.closing(self.nodes.client(0)) as client:
            until(lambda: client.create_topics([name], partitions, self.replicas) in ([NONE], [TOPIC_EXISTS]),
                  f"{self.name}: creating {name}", MAX_WAIT_SECONDS, pause=0.05)

    def wait_until_in_sync(self) -> None:
        def is_in_sync(node: int, topic: str) -> bool:
            self.nodes.check()
            with contextlib.closing(self.nodes.client(node)) as client:
                found = client.partitions(topic)[0]
            return len(found) == self.topics[topic] and all(
                leader >= 0 and isr == self.replicas for leader, isr in found)

        for topic, partitions in self.topics.items():
            until(lambda topic=topic: all(is_in_sync(node, topic) for node in ALL),  # type: ignore[misc]
                  f"{self.name}: a full ISR for {topic}", MAX_WAIT_SECONDS, pause=0.01 + partitions / 4000)

    def delete_topics(self) -> None:
        if not self.topics:
            return
        with contextlib.closing(self.nodes.client(0)) as client:
            until(lambda: client.delete_topics(list(self.topics)), f"{self.name}: deleting topics", pause=0.1)
        self.topics = {}

    def set_topic_config(self, name: str, value: object) -> None:
        (topic,) = self.topics
        request = Body("IncrementalAlterConfigs", 0).i32(1).i8(TOPIC_RESOURCE).string(topic).i32(1)
        with contextlib.closing(self.nodes.client(0)) as client:
            response = client.call(request.string(name).i8(0).string(str(value)).i8(0))
        response.i32(), response.i32()
        if (error := response.i16()) != NONE:
            raise RuntimeError(f"{self.name}: setting {name} failed with error {error}")

    def cpu_seconds(self) -> float:
        self.nodes.check()
        return sum(self.nodes.cpu_seconds())

    def reset_peak_memory(self) -> None:
        for node in ALL:
            usage.forget_peak(self.nodes.pid(node))

    def peak_memory_mb(self) -> float:
        return sum(usage.memory_bytes(self.nodes.pid(node), "VmHWM") for node in ALL) / 1e6

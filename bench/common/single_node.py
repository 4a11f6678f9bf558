"""One node of either system, on an empty folder. start() returns at once, so that a client can time the startup."""

import concurrent.futures
import pathlib
import shutil

from tests.harness.apache_kafka import Kafka
from tests.harness.command import version_of
from tests.harness.local import Cluster
from tests.harness.nodes import Moldau


class SingleMoldau:
    """Started with `moldau local start`, as a new user would."""

    name = Moldau.name

    def __init__(self, binary: pathlib.Path, folder: pathlib.Path, port: int) -> None:
        self.cluster = Cluster(folder, port=port, program=binary)
        self.starter = concurrent.futures.ThreadPoolExecutor(1)

    def start(self) -> None:
        shutil.rmtree(self.cluster.folder, ignore_errors=True)
        self.starting = self.starter.submit(self.cluster.start)

    def wait(self) -> None:
        """Raises if the start has failed."""
        self.starting.result()

    def pid(self) -> int:
        pid: int | None = self.cluster.broker()["pid"]
        if pid is None:
            raise RuntimeError(f"Moldau is not running: see {self.cluster.folder}")
        return pid

    def stop(self) -> None:
        self.cluster.local("stop")
        shutil.rmtree(self.cluster.folder, ignore_errors=True)

    def version(self) -> str:
        return version_of(self.cluster.program)


class SingleKafka:
    name = Kafka.name

    def __init__(self, libraries: pathlib.Path, folder: pathlib.Path, port: int) -> None:
        self.nodes = Kafka(libraries, folder, port, ids=[0])

    def start(self) -> None:
        """Includes formatting, as Moldau's first start does."""
        shutil.rmtree(self.nodes.folder, ignore_errors=True)
        self.nodes.make()
        self.nodes.start()

    def wait(self) -> None:
        self.nodes.check()

    def pid(self) -> int:
        return self.nodes.pid(0)

    def stop(self) -> None:
        self.nodes.stop()
        shutil.rmtree(self.nodes.folder, ignore_errors=True)

    def version(self) -> str:
        return self.nodes.version()

"""Nodes with a bucket, which can be destroyed and restored."""

import contextlib
import shutil

from tests.cluster.bucket import tiered
from tests.harness.command import OK, moldau
from tests.harness.nodes import ALL, Moldau
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.schema_registry import Registry, add_listeners


class Site(Moldau):
    def __init__(self, folder, store, ids=ALL):
        super().__init__(BINARY, folder, free_port(2 * len(ids)), ids=ids)
        self.store = store
        key = tiered.key_setting(folder.with_name("keys"), "a")
        self.make("".join(f"{line}\n" for line in ["remote.log.storage.system.enable=true", *tiered.QUICK,
                                                   *store.settings, key]))
        self.registries = add_listeners(self)

    def __call__(self, *arguments, code=OK, **how):
        """Runs a client command."""
        result = moldau(*arguments, "-b", ",".join(map(self.address, sorted(self.processes))), **how)
        assert result.code == code, result
        return result

    def offline(self, *arguments, node=0, code=OK):
        """Runs a command on the first cluster's backups, with a node's options."""
        return self.run(*arguments, "--from", self.store.bucket_url, "--config", self.properties(node), code=code)

    @staticmethod
    def run(*arguments, code=OK):
        result = moldau(*arguments)
        assert result.code == code, result
        return result

    def configure(self, line):
        for node in self.ids:
            self.add_properties(node, line + "\n")

    def serve(self, *nodes):
        starts = {node: self.log(node).count("ready: ") for node in nodes or self.ids}
        self.start(*starts)
        for node, count in starts.items():
            self.wait_for_log(node, "ready: ", count + 1)

    def wait_until_healthy(self):
        wait_until(lambda: moldau("cluster", "status", "-b", self.addresses()).code == OK, "the cluster is healthy")

    def local_bytes(self, topic, node=0):
        topic_id = self("topic", "describe", topic, "-o", "json").json[0]["id"]
        total = 0
        for path in self.home(node).glob(f"data/{topic_id}*/*.log"):
            with contextlib.suppress(FileNotFoundError):
                total += path.stat().st_size
        return total

    def segments(self, topic, node):
        """Those of partition 0, oldest first."""
        topic_id = self("topic", "describe", topic, "-o", "json").json[0]["id"]
        return sorted(self.home(node).glob(f"data/{topic_id}.0/*.log"))

    def local_start(self, topic, *nodes):
        """The first offset of partition 0 on any of these disks; by default on all."""
        return min((int(path.stem) for node in nodes or self.ids for path in self.segments(topic, node)), default=0)

    def wait_until_off_disk(self, topic):
        wait_until(lambda: all(self.local_bytes(topic, node) <= 20_000 for node in self.processes),
                   "at most one segment is left on each disk")

    def back_up(self, *flags, **expected):
        return self("backup", "create", "-o", "json", "--timeout", TIMEOUT_SECONDS, *flags, **expected).json

    def destroy(self, new_bucket="restored"):
        """Leaves blank nodes, with a bucket.url of their own."""
        self.end()
        for node in self.ids:
            shutil.rmtree(self.home(node) / "data")
        self.configure(f"bucket.url={self.store.another_url(new_bucket)}")

    def restore(self, *flags):
        for node in self.ids:
            self.offline("restore", "node", *flags, node=node)
        self.serve()
        self.wait_until_healthy()

    def registry(self):
        return Registry(self.registries[min(self.processes)])

    def produce(self, topic, values, *flags):
        self("produce", topic, *flags, stdin="\n".join(values) + "\n")

    def consume(self, topic, *flags):
        return self("consume", topic, "-e", *flags).out.splitlines()

"""The cluster under test, the load on it, and what can be seen of it from outside."""

import contextlib
import json
import pathlib
import time

from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import poll
from tests.support.workload import Workload

ALL = [0, 1, 2]
PATIENCE_SECONDS = 120
TOPICS = {"chaos-a": 4, "chaos-b": 2}
# Topics for transactions, by the option that names them to the workload.
TRANSACTIONAL = {"--transactional-topics": {"chaos-transactions": 3},
                 "--transformed-topics": {"chaos-transformed": 2},
                 "--compacted-topics": {"chaos-keys": 2}}
# Segments of the compacted one are closed, and compacted, every few seconds. A reader has this long for all of it.
COMPACTION = ["cleanup.policy=compact", "delete.retention.ms=60000", "min.cleanable.dirty.ratio=0.1"]
SEGMENT_BYTES = 1 << 16


class Invalid(Exception):
    """A fault had no effect that could be measured: the run says nothing."""


class Broken(Exception):
    """The cluster does not do what it must."""


def wait_for(condition, seconds, failure):
    """The first true value that condition() returns, and after how many seconds it came."""
    began = time.monotonic()
    value = poll(condition, seconds, 0.05)
    if value is None:
        raise failure
    return value, time.monotonic() - began


class Lab:
    """Three brokers, and a workload."""

    def __init__(self, folder, options, log, program):
        self.folder, self.options, self.log = pathlib.Path(folder), options, log
        self.cluster = Cluster(self.folder / "cluster", brokers=len(ALL), secure=options.secure)
        self.programs = dict.fromkeys(ALL, program)  # what each broker runs
        self.workload = None
        self.workload_login = self.cluster.login
        self.transactions = False  # whether the load has some

    # The cluster

    def local(self, verb, *arguments, **how):
        answer = moldau("local", verb, *arguments, "--dir", self.cluster.folder, **how)
        if answer.code != OK:
            raise Broken(f"local {verb} {arguments}: {answer}")
        return answer

    def start_broker(self, broker, verb="start"):
        self.local(verb, broker, "--timeout", PATIENCE_SECONDS, program=self.programs[broker])

    def restart_broker(self, broker):
        """It stops in order, and starts again."""
        self.start_broker(broker, "restart")

    def start(self):
        replicas = self.options.replicas
        internal = ("offsets.topic", "transaction.state.log")
        factors = [f"{key}.replication.factor={replicas}" for key in ("default", *internal)]
        factors.append(f"transaction.state.log.min.isr={min(2, replicas)}")
        self.cluster.start(*(f"--set={one}" for one in [*factors, *self.options.set]),
                           program=self.programs[ALL[0]])
        self.settle()
        keep = self.options.retention_bytes
        for topic, partitions in TOPICS.items():
            self.create_topic(topic, partitions, *([f"retention.bytes={keep}"] if keep else []))
        self.add_transactions()
        self.settle()

    def create_topic(self, topic, partitions, *configs):
        replicas = self.options.replicas
        configs = [f"min.insync.replicas={min(2, replicas)}", f"segment.bytes={SEGMENT_BYTES}", *configs]
        self.cluster("topic", "create", topic, "-p", partitions, "-r", replicas,
                     *(word for config in configs for word in ("-c", config)))

    def add_transactions(self):
        """The next load has some, if the brokers serve them."""
        self.transactions = self.serves_transactions()
        if not self.transactions:
            return
        for option, topics in TRANSACTIONAL.items():
            for topic, partitions in topics.items():
                self.create_topic(topic, partitions, *(COMPACTION if option == "--compacted-topics" else []))

    def serves_transactions(self):
        """Brokers of older versions don't; and with acks=1 there can't be any."""
        if self.options.acks != "all" or not self.options.transactions:
            return False
        told = self.ask("cluster", "features") or {"features": []}
        if any(one["feature"] == "transaction.version" and one["level"] > 0 for one in told["features"]):
            return True
        if set(self.programs.values()) == {BINARY}:
            raise Broken("the brokers serve no transactions")
        self.log("no transactions: brokers of an older version don't serve them")
        return False

    def data(self, broker):
        return self.cluster.folder / f"broker-{broker}" / "data"

    def pid(self, broker):
        return self.cluster.broker(broker)["pid"]

    def controller(self):
        """Which broker is the active controller; None: nobody knows."""
        for row in self.cluster.status():
            if row["controller"]:
                return row["broker"]
        return None

    def ask(self, *arguments, of=None):
        """What a live broker answers, as JSON; None: nothing."""
        for broker in ALL if of is None else [of]:
            answer = self.cluster.run(*arguments, "-o", "json", "--timeout", 3, to=broker)
            with contextlib.suppress(json.JSONDecodeError):
                if answer.out:
                    return answer.json
        return None

    def admin(self, *arguments):
        """A change that must be taken."""
        answer = self.cluster.run(*arguments, "--timeout", PATIENCE_SECONDS)
        if answer.code != OK:
            raise Broken(f"{arguments}: {answer}")

    def state(self, broker, of):
        rows = self.ask("broker", "list", of=of) or []
        return next((row["state"] for row in rows if row["broker"] == broker), None)

    def partitions(self, of=None):
        """(topic, partition) → what is told of it."""
        topics = self.ask("topic", "describe", *TOPICS, of=of) or []
        return {(t["topic"], p["partition"]): p for t in topics for p in t["partitions"]}

    def leads(self, broker, of):
        return any(p["leader"] == broker for p in self.partitions(of).values())

    def healthy(self):
        seen = [self.ask("cluster", "status", of=broker) for broker in ALL]
        # One whose disk was lost may be in sync, and not vote yet: the others can spare none then.
        return (all(status and status["healthy"] for status in seen) and
                self.cluster.voters() == ALL)

    def settle(self):
        """Waits until all is as it should be, every replica in sync; how long that took."""
        try:
            return wait_for(self.healthy, PATIENCE_SECONDS, TimeoutError())[1]
        except TimeoutError:
            seen = [self.ask("cluster", "status", of=broker) for broker in ALL]
            raise Broken(f"not healthy again within {PATIENCE_SECONDS} s: {seen}") from None

    # The load

    def start_workload(self, folder=None, topics=tuple(TOPICS), *more):
        """Another one may begin later, in a folder and with topics of its own."""
        bootstrap = ",".join(self.cluster.address(broker) for broker in ALL)
        options = ["--run", self.options.seed + 1, "--acks", self.options.acks, "--rate", self.options.rate,
                   "--patience-seconds", PATIENCE_SECONDS,
                   # Else clients stay away for up to ten seconds after all brokers were gone.
                   "--set", "reconnect.backoff.max.ms=1000"]
        options += [*self.workload_login, *more]
        if not self.options.ends:
            options.append("--no-ends")
        if self.options.churn:
            options.append("--churn")
        if self.options.retention_bytes:
            options.append("--removal")
        if self.transactions:
            for option, of_option in TRANSACTIONAL.items():
                options += [option, ",".join(of_option)]
        self.workload = Workload(folder or self.folder, bootstrap, topics, *options)
        self.wait_for_progress()

    def wait_for_progress(self):
        """Something more is acknowledged, and committed in transactions."""
        moves = ["acknowledged", *(["committed", "transformed", "keys"] if self.transactions else [])]
        before = self.workload.counts()

        def more():
            if self.workload.process.poll() is not None:
                raise Broken(f"the workload ended by itself: {self.workload.process.returncode}")
            now = self.workload.counts()
            return all(now.get(name, 0) > before.get(name, 0) for name in moves)
        try:
            return wait_for(more, PATIENCE_SECONDS, TimeoutError())[1]
        except TimeoutError:
            now = self.workload.counts()
            stuck = [name for name in moves if now.get(name, 0) == before.get(name, 0)]
            raise Broken(f"nothing more is {', '.join(stuck)}") from None

    # The end

    def hash_replicas(self):
        """The histories of what the brokers have on disk, which must be stopped."""
        out = []
        for broker in ALL:
            path = self.folder / f"replicas-{broker}"
            answer = moldau("lab", "hash", self.data(broker), path, "--node", broker,
                            "--run", self.options.seed + 1)
            if answer.code != OK:
                raise Broken(f"the log of broker {broker}: {answer.err}")
            out.append(path)
        return out

    def check(self, *more):
        answer = moldau("lab", "check", self.workload.history, *more, "-o", "json", seconds=600)
        (self.folder / "verdict.json").write_text(answer.out, encoding="utf-8")
        if not answer.out:
            raise Broken(f"the check: {answer.err}")
        return answer.json

    def close(self):
        if self.workload:
            self.workload.close()
        self.cluster.close()

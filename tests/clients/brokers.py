"""The brokers that the client suites run against, by their name for --broker."""

import os
import socket

from tests.harness.apache_kafka import Kafka
from tests.harness.local import Cluster
from tests.harness.nodes import healthy
from tests.harness.paths import ROOT
from tests.support.balancer import Balancer
from tests.support.login import Login

JAVA_LIB = ROOT / "build/clients/java/lib"
# The suites would spend most of their time in Kafka's defaults of 3 s, 15 s, 10 s, 5 s and 1 s.
SETTINGS = ("group.initial.rebalance.delay.ms=0", "log.cleaner.backoff.ms=100",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=100",
            *(f"group.{kind}.{setting}" for kind in ("consumer", "share") for setting in (
                "heartbeat.interval.ms=300", "min.heartbeat.interval.ms=300", "assignment.interval.ms=0")))
TIMEOUT_SECONDS = 60


class Moldau:
    name = "moldau"

    def __init__(self, folder, port, **options):
        self.cluster = Cluster(folder, port=port, **options)

    def start(self, *settings):
        self.cluster.start(*(f"--set={setting}" for setting in (*SETTINGS, *settings)), seconds=TIMEOUT_SECONDS)
        os.environ["MOLDAU_TEST_REGISTRY"] = self.cluster.broker()["schema_registry"]

    def stop(self):
        os.environ.pop("MOLDAU_TEST_REGISTRY", None)
        self.cluster.local("stop", seconds=TIMEOUT_SECONDS)


class BehindOneAddress(Moldau):
    """Three brokers behind a load balancer."""

    name = "one-address"

    def __init__(self, folder, port):
        super().__init__(folder, port + 1, brokers=3)
        self.port = port

    def start(self):
        self.balancer = Balancer(self.port, range(self.cluster.port, self.cluster.port + self.cluster.brokers))
        super().start(f"single.endpoint=localhost:{self.port}", "balancer.enable=false")

    def stop(self):
        super().stop()
        self.balancer.close()


class Secured(Moldau):
    """With TLS, SCRAM and ACLs. The clients' user is not a super user, so each of their requests needs its ACL."""

    name = "secured"

    def __init__(self, folder, port):
        super().__init__(folder, port, secure=True)

    def start(self):
        super().start()
        password = "of the suites"
        self.cluster("user", "create", "suite", stdin=f"{password}\n")
        for resource in (["--topic", "*"], ["--group", "*"], ["--transactional-id", "*"], ["--subject", "*"],
                         ["--cluster"]):
            self.cluster("acl", "allow", "suite", "--operation", "all", *resource)
        admin_file, suite_file = (self.cluster.folder / f"{name}.properties" for name in ("client", "suite"))
        admin, text = Login(admin_file), admin_file.read_text(encoding="utf-8")
        text = text.replace(f'"{admin.user}"', '"suite"').replace(f'"{admin.password}"', f'"{password}"')
        suite_file.write_text(text, encoding="utf-8")
        os.environ["MOLDAU_TEST_SECURITY"] = str(suite_file)

    def stop(self):
        os.environ.pop("MOLDAU_TEST_SECURITY", None)
        super().stop()


class ApacheKafka:
    """One node from the jars of java/pom.xml. It validates the suites themselves."""

    name = "kafka"

    def __init__(self, folder, port):
        self.nodes = Kafka(JAVA_LIB, folder, port, ids=[0])

    def start(self):
        self.nodes.make("".join(f"{setting}\n" for setting in SETTINGS))
        self.nodes.start()
        healthy(self.nodes)

    def stop(self):
        self.nodes.stop()


class Running:
    """A broker that was started elsewhere, and keeps running."""

    def __init__(self, bootstrap):
        self.bootstrap = bootstrap

    def start(self):
        host, port = self.bootstrap.rsplit(":", 1)
        socket.create_connection((host, int(port)), timeout=5).close()

    def stop(self):
        pass


KINDS = {kind.name: kind for kind in (Moldau, BehindOneAddress, Secured, ApacheKafka)}

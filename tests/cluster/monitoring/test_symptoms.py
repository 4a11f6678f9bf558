"""A fault that clients notice shows in the status, the console, the metrics and the probes."""

import contextlib
import os
import pathlib
import resource
import shutil
import socket

from tests.harness.command import ERROR, OK
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.batches import batch
from tests.support.web import Metrics, get, get_json, ready


def reported(cluster: Cluster) -> dict[str, str]:
    """Returns the message for each cause."""
    status = cluster.run("cluster", "status", "-o", "json").json
    return {node["cause"]: node["message"] for node in status["degraded_nodes"]}


def produce(cluster: Cluster, topic: str) -> int:
    with cluster.connect() as client:
        return int(calls.produce(client, topic, batch(b"value"))[0])


def test_a_full_disk(cluster: Cluster) -> None:
    cluster.start(f"--set=storage.reserve.bytes={2**60}")
    wait_until(lambda: "full_disk" in reported(cluster), "the status names the disk")
    status = cluster.run("cluster", "status")
    assert status.code == ERROR and "is full" in status.err and "Free space" in status.err
    [problem] = get_json(cluster, "/console/api/overview")["problems"]
    assert "is full" in problem["what"]
    log_dir = str(cluster.folder / "broker-0/data")
    assert Metrics(cluster)("moldau_node_degraded", cause="full_disk", log_dir=log_dir) == 1
    assert ready(cluster), "consumers still need it"


def test_failing_produces_are_reported_with_their_error_until_one_succeeds(cluster: Cluster) -> None:
    cluster.start()
    cluster("topic", "create", "t", "-p", 1)
    pid = cluster.broker()["pid"]
    limits = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    with contextlib.ExitStack() as connections:
        for _ in range(30):
            assert calls.metadata(connections.enter_context(cluster.connect()), "t") == [0]
        # Files leave an eighth of the limit free, and connections a sixteenth.
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (len(os.listdir(f"/proc/{pid}/fd")) * 9 // 8, limits[1]))
        wait_until(lambda: produce(cluster, "t") and "failing_produces" in reported(cluster), "the symptom is named")
        found = reported(cluster)
    assert "produces to t-0 fail with" in found["failing_produces"] and "RLIMIT_NOFILE" in found["failing_produces"]
    assert "no_descriptors" in found
    resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)
    wait_until(lambda: produce(cluster, "t") == 0, "it accepts records again")
    wait_until(lambda: cluster.run("cluster", "status").code == OK, "it is healthy again")


def test_a_broker_at_its_limit_of_connections(three: Cluster) -> None:
    three.start()
    three("broker", "alter", 1, "--set", "max.connections=5")
    with contextlib.ExitStack() as connections:
        def is_reported() -> bool:
            connections.enter_context(socket.create_connection(("localhost", three.port + 1)))
            return bool(Metrics(three, 1)("moldau_node_degraded", cause="no_connections", log_dir="") == 1)
        wait_until(is_reported, "the metric names the cause")
        wait_until(lambda: "no_connections" in reported(three), "the status names it too")


def test_two_brokers_that_advertise_one_address(three: Cluster) -> None:
    three.start(f"--set=advertised.listeners=PLAINTEXT://127.0.0.1:{three.port}")
    wait_until(lambda: f"its address 127.0.0.1:{three.port} too" in reported(three).get("shared_address", ""),
               "the status names the address")
    wait_until(lambda: Metrics(three, 1)("moldau_node_degraded", cause="shared_address", log_dir="") == 1,
               "the metric names it too")


def test_one_broker_that_advertises_localhost(three: Cluster) -> None:
    three.start()
    three.local("kill", 2)
    three.local("start", 2, f"--set=advertised.listeners=PLAINTEXT://moldau-2.invalid:{three.port}")
    wait_until(lambda: Metrics(three, 0)("moldau_node_degraded", cause="shared_address", log_dir="") == 1,
               "the broker with the same port on localhost is degraded")
    assert Metrics(three, 1)("moldau_node_degraded", cause="shared_address", log_dir="") == 0


def test_a_broker_that_advertises_the_address_of_another_cluster(three: Cluster, tmp_path: pathlib.Path) -> None:
    three.start()
    with contextlib.closing(Cluster(tmp_path / "other")) as other:
        other.start()
        three.local("kill", 2)
        three.local("start", 2, f"--set=advertised.listeners=PLAINTEXT://127.0.0.1:{other.port}")
        problem = f"broker 2: 127.0.0.1:{other.port} belongs to another cluster"
        wait_until(lambda: problem in "".join(three.run("cluster", "status", "-o", "json").json["problems"]),
                   "the status names the broker")


def test_a_log_directory_that_is_emptied_under_its_broker_fails(three: Cluster) -> None:
    three.start()
    three("topic", "create", "t", "-p", 1, "-r", 3)
    (three.folder / "broker-2/data/meta.properties").unlink()
    wait_until(lambda: three.run("produce", "t", stdin="value\n") and "meta.properties is gone" in three.log(2),
               "the broker notices it")
    wait_until(lambda: 2 in [node for found in three.run("cluster", "status", "-o", "json").json["findings"]
                             for node in found["nodes"]], "the status names the broker")


def test_a_replication_factor_that_the_brokers_cannot_meet(cluster: Cluster) -> None:
    cluster.start("--set=offsets.topic.replication.factor=5")
    wait_until(lambda: "offsets.topic.replication.factor=5" in cluster("cluster", "status").err, "the status warns")


def test_a_broker_that_refills_a_new_disk_is_not_ready_after_the_timeout(three: Cluster) -> None:
    three.start("--set=ready.timeout.ms=0")
    three("topic", "create", "t", "-p", 1, "-r", 3, "-c", "follower.replication.throttled.replicas=*",
          "-c", "leader.replication.throttled.replicas=*")
    three.produce("t", [os.urandom(50_000).hex() for _ in range(60)])
    rates = [f"{side}.replication.throttled.rate" for side in ("leader", "follower")]
    three("broker", "alter", "--all", *(f"--set={rate}=1" for rate in rates))
    three.local("kill", 2)
    shutil.rmtree(three.folder / "broker-2/data")
    three.local("start", 2)
    wait_until(lambda: get(three, "/readyz", 2)[1].startswith("replicas: 1 of"), "it waits only for its replica")
    three("broker", "alter", "--all", *(f"--set={rate}=1000000000" for rate in rates))
    wait_until(lambda: ready(three, 2), "it has caught up")

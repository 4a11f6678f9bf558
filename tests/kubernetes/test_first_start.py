"""The overlay that README.md begins with, and a client on this machine."""

import contextlib
import subprocess

import pytest
from kafka import KafkaConsumer, KafkaProducer

from tests.kubernetes.deployed import DEPLOY, PODS, deploy, kubectl, moldau, pod, removed_in_the_end


@pytest.fixture(scope="module", autouse=True)
def three():
    with removed_in_the_end():
        deploy(DEPLOY / "kustomize/overlays/dev-3node")
        yield


@contextlib.contextmanager
def forwarded():
    """kubectl port-forward, once it listens."""
    with subprocess.Popen(["kubectl", "--namespace=moldau", "port-forward", "svc/moldau", "9092"],
                          stdout=subprocess.PIPE, text=True) as tunnel:
        try:
            assert tunnel.stdout.readline().startswith("Forwarding from 127.0.0.1:9092")
            yield
        finally:
            tunnel.terminate()


def test_each_pod_has_a_machine_of_its_own():
    assert len({pod(name)["spec"]["nodeName"] for name in PODS}) == 3
    assert "3/3 brokers" in moldau("cluster", "status")


def test_the_namespace_takes_only_restricted_pods():
    said = kubectl("run", "more", "--image=moldau", code=1)
    assert 'violates PodSecurity "restricted' in said


def test_a_client_comes_through_a_tunnel():
    with forwarded():
        producer = KafkaProducer(bootstrap_servers="localhost:9092", acks="all")
        for number in range(100):
            producer.send("test", str(number).encode())
        producer.flush()
        consumer = KafkaConsumer("test", group_id="test_group", bootstrap_servers="localhost:9092",
                                 auto_offset_reset="earliest", consumer_timeout_ms=20_000)
        read = sorted(int(next(consumer).value) for _ in range(100))
        consumer.close()
    assert read == list(range(100))

"""PLAIN over TLS with the cluster's own users."""

import contextlib

import confluent_kafka
import kafka
import pytest

from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.calls import metadata
from tests.support.login import PlainLogin, RefusedError
from tests.support.wire import Body, Connection, request

OPTIONS = ["--set=sasl.enabled.mechanisms=SCRAM-SHA-256,PLAIN",
           "--set=listener.name.sasl_ssl.plain.sasl.jaas.config="
           'org.apache.kafka.common.security.plain.PlainLoginModule required user_legacy="in the text";']
PASSWORD = "a secret"
TOPIC_AUTHORIZATION_FAILED = 29


@contextlib.contextmanager
def started(folder, *more):
    cluster = Cluster(folder / "cluster", secure=True)
    try:
        cluster.start(*OPTIONS, *more)
        cluster("user", "create", "ann", stdin=f"{PASSWORD}\n")
        yield cluster
    finally:
        cluster.close()


@pytest.fixture(scope="module")
def secured(tmp_path_factory):
    with started(tmp_path_factory.mktemp("plain"), "--set=sasl.plain.cluster.users.enable=true") as cluster:
        yield cluster


def connect(cluster, user, password=PASSWORD):
    return Connection(cluster.port, login=PlainLogin(cluster.folder / "ca.pem", user, password))


def refusal(cluster, user, password):
    with pytest.raises(RefusedError) as refused:
        connect(cluster, user, password)
    return str(refused.value)


def test_only_the_jaas_text_counts_by_default(tmp_path):
    with started(tmp_path) as cluster, connect(cluster, "legacy", "in the text"):
        assert "wrong" in refusal(cluster, "ann", PASSWORD)


def test_real_clients_log_in(secured):
    secured("topic", "create", "orders")
    secured("acl", "allow", "ann", "--producer", "--topic", "orders")
    authority = str(secured.folder / "ca.pem")
    # kafka-python sends its token without a request header.
    old = kafka.KafkaProducer(bootstrap_servers=secured.address(), security_protocol="SASL_SSL", ssl_cafile=authority,
                              sasl_mechanism="PLAIN", sasl_plain_username="ann", sasl_plain_password=PASSWORD,
                              api_version=(2, 5))
    old.send("orders", b"one").get(timeout=TIMEOUT_SECONDS)
    old.close()
    producer = confluent_kafka.Producer({
        "bootstrap.servers": secured.address(), "security.protocol": "SASL_SSL", "ssl.ca.location": authority,
        "sasl.mechanism": "PLAIN", "sasl.username": "ann", "sasl.password": PASSWORD})
    producer.produce("orders", b"two")
    assert producer.flush(TIMEOUT_SECONDS) == 0
    assert secured.consume("orders") == ["one", "two"]


def test_a_refusal_does_not_reveal_whether_the_user_exists(secured):
    assert len({refusal(secured, user, password) for user, password in (
        ("ann", "guess"), ("legacy", "guess"), ("nobody", "guess"), ("nobody", PASSWORD))}) == 1


def test_deleting_a_user_closes_only_its_connections(secured):
    secured("user", "create", "bob", stdin=f"{PASSWORD}\n")
    with connect(secured, "legacy", "in the text") as legacy, connect(secured, "bob") as bob:
        assert metadata(bob, "hidden") == [TOPIC_AUTHORIZATION_FAILED]
        secured("user", "delete", "bob")
        assert bob.closed()
        assert metadata(legacy, "hidden") == [TOPIC_AUTHORIZATION_FAILED]
    assert "wrong" in refusal(secured, "bob", PASSWORD)


@pytest.mark.parametrize("password, served", [(PASSWORD, True), ("guess", False)])
def test_a_request_after_the_password_waits_for_its_check(secured, password, served):
    login = PlainLogin(secured.folder / "ca.pem", "ann", password)
    with Connection(secured.port) as connection:
        login.secure(connection)
        assert connection.call(Body("SaslHandshake", 0).string("PLAIN")).i16() == 0
        token = login.message().encode()
        connection.send(len(token).to_bytes(4, "big") + token + request(Body("ApiVersions", 0), 7))
        if served:
            assert connection.receive() == b""
            assert connection.receive()[:6] == b"\0\0\0\7\0\0"
        else:
            assert connection.closed()


def test_guesses_from_one_address_do_not_hold_up_another(secured):
    guess = PlainLogin(secured.folder / "ca.pem", "ann", "guess")
    with contextlib.ExitStack() as stack:
        for _ in range(20):
            guesser = stack.enter_context(Connection(secured.port, source="127.0.0.2"))
            guess.secure(guesser)
            assert guesser.call(Body("SaslHandshake", 1).string("PLAIN")).i16() == 0
            guesser.send(request(Body("SaslAuthenticate", 1).blob(guess.message().encode())))
        with connect(secured, "ann") as ann:
            assert metadata(ann, "hidden") == [TOPIC_AUTHORIZATION_FAILED]
    wait_until(lambda: "log-in by PLAIN from 127.0.0.2 failed" in secured.log(), "the guesses are logged")

"""GSSAPI: Java, kcat, kafka-python and the command line log in with the tickets of a real KDC."""

import contextlib
import pathlib
import struct
import subprocess

import pytest

from tests.harness.apache_kafka import install_kafka
from tests.harness.command import OK, USAGE, environment, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.kerberos import (
    BROKER,
    REALM,
    client_properties,
    jaas,
    kerberos_cluster,
    listener_settings,
    running_kdc,
)
from tests.support.login import start_tls
from tests.support.registries import Skip
from tests.support.wire import Body, Connection

RULES = "RULE:[2:$1-$2](app-.*)s/app-(.*)/$1/U,RULE:[2:$1/$2](guest/.*),DEFAULT"
SASL_AUTHENTICATION_FAILED = 58
FIRST_TOKEN = """import gssapi, sys
broker = gssapi.Name("kafka@localhost", gssapi.NameType.hostbased_service)
sys.stdout.buffer.write(gssapi.SecurityContext(name=broker, usage="initiate").step())"""
# This release sends bare tokens after SaslHandshake 0.
OLD_PRODUCER = """import kafka, sys
producer = kafka.KafkaProducer(bootstrap_servers=sys.argv[1], security_protocol="SASL_SSL", ssl_cafile=sys.argv[2],
                               sasl_mechanism="GSSAPI", api_version=(2, 0))
producer.send("by-python", b"old").get(60)"""


@pytest.fixture(scope="module")
def kdc(tmp_path_factory):
    with running_kdc(tmp_path_factory.mktemp("kdc")) as running:
        for principal in ("ann", "app/billing", "guest/ann"):
            running.add(principal)
        yield running


@pytest.fixture(scope="module")
def secured(kdc, tmp_path_factory):
    with kerberos_cluster(kdc, tmp_path_factory.mktemp("secured"),
                          f"sasl.kerberos.principal.to.local.rules={RULES}") as cluster:
        cluster("acl", "allow", "ann", "--operation", "all", "--topic", "*")
        yield cluster


def output_of(*command, env=None, stdin=b""):
    done = subprocess.run([*map(str, command)], input=stdin, capture_output=True, timeout=TIMEOUT_SECONDS,
                          env={**environment(), **(env or {})}, check=False)
    assert done.returncode == 0, done.stderr.decode()
    return done.stdout


def properties(kdc, cluster, principal, *lines):
    keytab = [f"sasl.jaas.config={jaas(kdc.keytab(principal), principal)}"] if principal else []
    return client_properties(kdc.folder / "client.properties", cluster.folder / "ca.pem", *keytab, *lines)


def run_as(file, cluster, *arguments, **how):
    return moldau(*arguments, "-b", cluster.address(), "--command-config", file, **how)


def present(cluster, token):
    """Sends the first message of GSSAPI on a new connection, and returns the error code."""
    with Connection(cluster.port) as connection:
        start_tls(connection, cluster.folder / "ca.pem")
        assert connection.call(Body("SaslHandshake", 1).string("GSSAPI")).i16() == 0
        return connection.call(Body("SaslAuthenticate", 1).blob(token)).i16()


def test_java_logs_in_and_renews_its_session(kdc, tmp_path):
    try:
        libraries = install_kafka()
    except Skip as error:
        pytest.skip(f"Kafka's client can't be installed: {error}")
    with kerberos_cluster(kdc, tmp_path, "allow.everyone.if.no.acl.found=true",
                          "listener.name.sasl_ssl.gssapi.connections.max.reauth.ms=2000", principal="*") as cluster:
        cluster("topic", "create", "by-java", "-p", 1)
        renewals = output_of("java", "-XX:TieredStopAtLevel=1", f"-Djava.security.krb5.conf={kdc.configuration}",
                             "-cp", f"{libraries}/*", pathlib.Path(__file__).with_name("KerberosProducer.java"),
                             cluster.address(), properties(kdc, cluster, "ann"), "by-java")
        assert float(renewals.split()[-1]) >= 1
        assert cluster.consume("by-java") == ["first", "second"]


def test_kcat_logs_in_and_the_broker_needs_no_kdc(kdc, secured):
    secured("topic", "create", "by-kcat", "-p", 1)
    kcat = ("kcat", "-b", secured.address(), "-t", "by-kcat", "-Xsecurity.protocol=SASL_SSL",
            f"-Xssl.ca.location={secured.folder}/ca.pem", "-Xsasl.kerberos.min.time.before.relogin=0")
    tickets = kdc.kinit("ann")
    output_of(*kcat, "-P", env=tickets, stdin=b"hello\n")
    with kdc.silent():
        assert output_of(*kcat, "-C", "-e", "-q", env=tickets) == b"hello\n"


def test_a_client_with_bare_tokens(kdc, secured):
    secured("topic", "create", "by-python", "-p", 1)
    output_of("/usr/bin/python3", "-c", OLD_PRODUCER, secured.address(), secured.folder / "ca.pem",
              env=kdc.kinit("ann"))
    assert secured.consume("by-python") == ["old"]


def test_the_rules_name_the_user(kdc, secured):
    secured("topic", "create", "bills", "-p", 1)
    secured("acl", "allow", "BILLING", "--operation", "describe", "--topic", "bills")
    listed = run_as(properties(kdc, secured, "app/billing"), secured, "topic", "list", "-o", "json")
    assert [topic["topic"] for topic in listed.json] == ["bills"]
    unnamed = run_as(properties(kdc, secured, "guest/ann"), secured, "topic", "list")
    assert f"rule 2 of sasl.kerberos.principal.to.local.rules fits guest/ann@{REALM}, but" in unnamed.err


def test_a_repeated_token_ends_its_connection_without_a_fatal_error(kdc, secured):
    token = output_of("/usr/bin/python3", "-c", FIRST_TOKEN, env=kdc.kinit("ann"))
    assert present(secured, token) == 0
    with pytest.raises(ConnectionError):
        present(secured, token)


def test_damaged_tokens_are_rejected(kdc, secured):
    token = output_of("/usr/bin/python3", "-c", FIRST_TOKEN, env=kdc.kinit("ann"))
    for damaged in (b"", b"\x60", token[:len(token) // 2], token[:-1] + bytes([token[-1] ^ 1]), bytes(60_000)):
        assert present(secured, damaged) == SASL_AUTHENTICATION_FAILED


def test_a_token_without_a_handshake_is_logged(kdc, tmp_path):
    """On a new broker, which has logged no such line within the last minute."""
    token = output_of("/usr/bin/python3", "-c", FIRST_TOKEN, env=kdc.kinit("ann"))
    with kerberos_cluster(kdc, tmp_path) as cluster, Connection(cluster.port) as connection:
        start_tls(connection, cluster.folder / "ca.pem")
        assert connection.send(struct.pack(">i", len(token)) + token).closed()
        wait_until(lambda: "a Kerberos token without a SaslHandshake" in cluster.log(), "it is logged")


@pytest.mark.parametrize("way", ["java", "librdkafka", "kinit"])
def test_commands_log_in(kdc, secured, way):
    lines = [f"sasl.kerberos.keytab={kdc.keytab('ann')}"] if way == "librdkafka" else []
    file = properties(kdc, secured, "ann" if way == "java" else None, *lines)
    tickets = kdc.kinit("ann") if way == "kinit" else {}
    for arguments in (("topic", "create", way, "-p", 1), ("produce", way), ("consume", way, "-e")):
        result = run_as(file, secured, *arguments, stdin="hello\n", env=tickets)
        assert result.code == OK, result
    assert result.out == "hello\n"


@pytest.mark.parametrize(("principal", "line", "reason"), [
    (None, "", "Run kinit, or name a keytab."),
    ("ann", "sasl.kerberos.principal=ben", f"the keytab has no key for it, but one for ann@{REALM}"),
    ("ann", "sasl.kerberos.service.name=other", "can't get a Kerberos ticket for other/localhost"),
    ("absent", "", "absent.keytab"),
])
def test_a_command_names_its_mistake(kdc, secured, principal, line, reason):
    result = run_as(properties(kdc, secured, principal, line), secured, "topic", "list")
    assert result.code != OK
    assert reason in result.err


def test_a_command_with_an_expired_ticket_suggests_kinit(kdc, secured):
    kdc.add("brief", "-maxlife", "1 second")
    file, tickets = properties(kdc, secured, None), kdc.kinit("brief")
    wait_until(lambda: "the ticket has expired\n" in (result := run_as(file, secured, "topic", "list", env=tickets)).err
               and "Run kinit" in result.err, "the ticket expires")


def test_a_new_keytab_needs_no_restart(kdc, tmp_path):
    with kerberos_cluster(kdc, tmp_path) as cluster:
        file, old_tickets = properties(kdc, cluster, None), kdc.kinit("ann")
        assert run_as(file, cluster, "topic", "list", env=old_tickets).code == OK
        kdc.new_key(BROKER)
        outdated = run_as(file, cluster, "topic", "list", env=old_tickets)
        assert "the Kerberos credentials are not accepted" in outdated.err
        assert "kvno" not in outdated.err
        wait_until(lambda: "kvno" in cluster.log(), "the reason is logged")
        assert run_as(file, cluster, "topic", "list", env=kdc.kinit("ann")).code == OK


def test_without_a_principal_only_the_service_is_accepted(kdc, tmp_path):
    with kerberos_cluster(kdc, tmp_path, "sasl.kerberos.service.name=events", principal="*") as cluster:
        assert "are not accepted" in run_as(properties(kdc, cluster, "ann"), cluster, "topic", "list").err
        wait_until(lambda: f"the ticket is for {BROKER}, but" in cluster.log(), "the reason is logged")
        assert f"will present tickets for events/localhost, but it accepts only {BROKER}" in cluster.log()


def test_a_listener_with_the_right_key_does_not_warn(secured):
    assert "will present tickets" not in secured.log()


def test_a_keytab_without_the_principal_ends_the_start(kdc, tmp_path):
    with contextlib.closing(Cluster(tmp_path / "cluster", secure=True)) as cluster:
        started = cluster.start(*(f"--set={setting}" for setting in listener_settings(kdc, "kafka/other")), code=USAGE)
        assert f"can't use the keytab {kdc.keytab(BROKER)}" in started.err + cluster.log()

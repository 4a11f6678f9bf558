"""The image in place of apache/kafka, confluentinc/cp-kafka and bitnami/kafka: their variables, mounts and tools."""

import contextlib
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

import pytest

from tests.deploy.manifests import BUILD, from_registry, install_testcontainers
from tests.deploy.podman import Podman, podman_or_skip
from tests.harness.command import moldau
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import wait_until
from tests.programs import java

LIST_TOPICS = "--bootstrap-server localhost:9092 --list"


@pytest.fixture(scope="module")
def podman(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Podman]:
    podman = podman_or_skip(tmp_path_factory.mktemp("podman"))
    try:
        podman.inside(ROOT / "dev", "image", "--program", BINARY)
        yield podman
    finally:
        podman.close()


@pytest.fixture
def secrets(tmp_path: pathlib.Path) -> pathlib.Path:
    """A folder with a certificate authority and node.pem, a certificate for localhost, readable by any user."""
    folder = tmp_path / "secrets"
    assert moldau("certificate", "make", "node", "--host", "localhost", "--dir", folder).code == 0
    return folder


def options(variables: dict[str, object], mounts: list[str]) -> list[str]:
    return ["--network=none", *(f"--env={name}={value}" for name, value in variables.items()),
            *(f"--volume={mount}" for mount in mounts)]


def readable(folder: pathlib.Path) -> pathlib.Path:
    subprocess.run(["chmod", "-R", "a+rX", folder], check=True)
    return folder


@contextlib.contextmanager
def broker(podman: Podman, variables: dict[str, object], mounts: list[str], *more: str) -> Iterator[None]:
    def is_ready() -> bool:
        log = podman.inside("sh", "-c", "podman logs kafka 2>&1")
        assert "error:" not in log, log
        return "ready: node" in log

    podman("run", "-d", "--name=kafka", "--hostname=localhost", *options(variables, mounts), *more, "moldau")
    try:
        wait_until(is_ready, "the broker is ready")
        yield
    finally:
        podman("rm", "-f", "--time=0", "kafka")


def shell(podman: Podman, command: str, code: int = 0) -> str:
    """Runs the command the way that a CMD-SHELL health check does."""
    return podman("exec", "kafka", "/bin/sh", "-c", f"exec 2>&1; {command}", code=code)


def test_apaches_secrets_jaas_file_volume_and_tools(podman: Podman, secrets: pathlib.Path) -> None:
    subprocess.run(["openssl", "pkcs12", "-export", "-in", secrets / "node.pem", "-passout", "pass:store secret",
                    "-out", secrets / "node.p12"], check=True)
    (secrets / "creds").write_text("store secret\r\n", encoding="utf-16")
    (secrets / "jaas.conf").write_text('KafkaServer { PlainLoginModule required user_ann="a"; };', encoding="utf-16")
    (secrets / "client").write_text(
        "security.protocol=SASL_SSL\nssl.ca.location=/etc/kafka/secrets/ca.pem\nsasl.mechanism=PLAIN\n"
        "sasl.username=ann\nsasl.password=a\n", encoding="ascii")
    variables: dict[str, object] = {
        "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://localhost:9092,SASL_SSL://localhost:9093",
        "KAFKA_SSL_KEYSTORE_FILENAME": "node.p12", "KAFKA_SSL_KEYSTORE_CREDENTIALS": "creds",
        "KAFKA_SSL_KEY_CREDENTIALS": "creds", "KAFKA_SASL_ENABLED_MECHANISMS": "PLAIN",
        "KAFKA_OPTS": "-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf"}
    mounts = [f"{readable(secrets)}:/etc/kafka/secrets:ro", "apache:/var/lib/kafka/data"]
    with broker(podman, variables, mounts, "--user=1000"):
        shell(podman, "kafka-topics --bootstrap-server SASL_SSL://localhost:9093 --create --if-not-exists "
                      "--topic=orders --partitions 2 --config retention.ms=1000 "
                      "--command-config /etc/kafka/secrets/client")
    with broker(podman, variables, mounts, "--user=1000"):
        assert "orders" in shell(podman, f"/opt/kafka/bin/kafka-topics.sh {LIST_TOPICS}").splitlines()
        assert "Cluster ID: " in shell(podman, """set -e
            kafka-broker-api-versions.sh --bootstrap-server localhost:9092 >/dev/null
            kafka-topics --bootstrap-server localhost:9092 --describe | grep -q orders
            kafka-metadata-quorum --bootstrap-server localhost:9092 describe --status
            cub kafka-ready -b localhost:9092 1 60
            nc -z localhost 9092
            kafka-cluster cluster-id --bootstrap-server localhost:9092""")
        shell(podman, "nc -z localhost 9", code=1)
        assert "use moldau acl" in shell(podman, f"kafka-acls.sh {LIST_TOPICS}", code=2)


def test_bitnamis_users_certificates_and_volume(podman: Podman, secrets: pathlib.Path) -> None:
    for name, source in (("keystore.pem", "node.pem"), ("keystore.key", "node.pem"), ("truststore.pem", "ca.pem")):
        shutil.copy(secrets / source, secrets / f"kafka.{name}")
    certs = "/opt/bitnami/kafka/config/certs"
    variables: dict[str, object] = {
        "KAFKA_NODE_ID_COMMAND": "echo 3", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS": "3@localhost:9093",
        "KAFKA_CFG_LISTENERS": "CLIENT://:9092,CONTROLLER://:9093", "KAFKA_CFG_ADVERTISED_LISTENERS": "CLIENT://:9092",
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP": "CLIENT:SASL_SSL,CONTROLLER:SASL_PLAINTEXT",
        "KAFKA_TLS_TYPE": "PEM", "KAFKA_CLIENT_USERS": "ann,ben", "KAFKA_CLIENT_PASSWORDS": "a,b"}
    client = f"MOLDAU_SECURITY_PROTOCOL=SASL_SSL MOLDAU_SSL_CA_LOCATION={certs}/ca.pem MOLDAU_SASL_USERNAME=ben"
    with broker(podman, variables, [f"{readable(secrets)}:{certs}:ro", "bitnami:/bitnami"]):
        for mechanism in ("PLAIN", "SCRAM-SHA-512"):
            shell(podman, f"{client} MOLDAU_SASL_MECHANISM={mechanism} MOLDAU_SASL_PASSWORD=b "
                          f"/opt/bitnami/kafka/bin/kafka-topics.sh {LIST_TOPICS}")
        shell(podman, "grep -x node.id=3 /bitnami/kafka/data/meta.properties && ! nc -z localhost 9093")


def test_a_mounted_configuration_is_read(podman: Podman, tmp_path: pathlib.Path) -> None:
    (tmp_path / "server.properties").write_text("node.id=7\nlog.dirs=/tmp/logs\n", encoding="ascii")
    with broker(podman, {}, [f"{readable(tmp_path)}:/mnt/shared/config:ro"]):
        shell(podman, "grep -x node.id=7 /tmp/logs/meta.properties")


def test_a_bad_setup_is_refused_with_the_line_that_fixes_it(podman: Podman, tmp_path: pathlib.Path) -> None:
    def refusal(variables: dict[str, object], *mounts: str) -> str:
        return podman.inside("sh", "-c", 'exec "$@" 2>&1', "sh", "podman", "run", "--rm",
                             *options(variables, list(mounts)), "moldau", code=1)

    assert "KAFKA_CONTROLLER_QUORUM_VOTERS=1@" in refusal({"KAFKA_ZOOKEEPER_CONNECT": "zk", "KAFKA_BROKER_ID": 2})
    shutil.chown(tmp_path, 1001, 0)
    assert 'user: "1001:0"' in refusal({}, f"{tmp_path}:/bitnami/kafka")


def test_testcontainers_starts_the_image(podman: Podman, tmp_path: pathlib.Path) -> None:
    build = BUILD / "testcontainers"
    from_registry(install_testcontainers)
    program = java.command("RoundTrip", "localhost/moldau:latest", jvm=[*java.JVM, f"-Duser.home={tmp_path}"],
                           build=build)
    assert podman.testcontainers(tmp_path, *program).split() == ["apache", "confluent"]


def test_confluents_steps_as_other_testcontainers_run_them(podman: Podman, tmp_path: pathlib.Path) -> None:
    """tests/artifacts/test_image.py runs the modules for Go, Python and Node themselves."""
    script = tmp_path / "start.sh"
    script.write_text("set -e; cd /etc/confluent/docker; zookeeper-server-start; . ./bash-config; ./configure; "
                      "./launch", encoding="ascii")
    script.chmod(0o755)
    with broker(podman, {"KAFKA_BROKER_ID": 1}, [f"{script}:/testcontainers_start.sh"],
                '--entrypoint=["sh", "/testcontainers_start.sh"]'):
        wait_until(lambda: "[KafkaServer id=1] started" in podman("logs", "kafka"), "it logs Kafka's line")
        shell(podman, "nc -z localhost 2181")

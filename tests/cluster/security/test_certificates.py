"""Certificates of nodes and clients: node identity, renewal, expiry, revocation, and a change of authority."""

import http.client
import re
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import grpc
import pytest

from tests.cluster.security.test_secure_running import started, without_errors
from tests.cluster.security.test_security_doc import NO_TOPIC, Certificate, certify, node, settings
from tests.harness.command import OK, UNMET, environment, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY, ROOT
from tests.harness.ports import controller_port, http_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.calls import metadata
from tests.support.cluster_state import ALL
from tests.support.web import Metrics
from tests.support.wire import Connection

LOOPBACK = "DNS:localhost,IP:127.0.0.1,IP:::1"
BY_CERTIFICATE = {"listeners": "SSL://:9092,CONTROLLER://:19092", "ssl.client.auth": "required",
                  "listener.security.protocol.map": "SSL:SSL,CONTROLLER:SSL"}
CREATE_TOPIC = "/moldau.broker.v1.Broker/CreateTopic"
NODE_ONLY_METHOD = "/moldau.controller.v1.Controller/Join"


def issue(authority: Path, name: str, subject: str, *extensions: str) -> Path:
    """Issues NAME.pem, with key and certificate, the way that a company's authority might."""
    path = authority / f"{name}.pem"
    process = subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
         "-subj", subject, "-config", "/dev/null", "-CA", authority / "ca.pem", "-CAkey", authority / "authority.pem",
         "-keyout", "-", *(part for extension in extensions for part in ("-addext", extension))],
        capture_output=True, check=True)
    path.write_bytes(process.stdout)
    return path


def channel(port: int, key_file: Path) -> grpc.Channel:
    keys = key_file.read_bytes()
    credentials = grpc.ssl_channel_credentials((key_file.parent / "ca.pem").read_bytes(), keys, keys)
    return grpc.secure_channel(f"localhost:{controller_port(port)}", credentials, [("grpc.enable_http_proxy", 0)])


def refusal(client: grpc.Channel, method: str, request: bytes = b"") -> grpc.RpcError:
    with pytest.raises(grpc.RpcError) as refused:
        client.unary_unary(method)(request, timeout=TIMEOUT_SECONDS)
    return refused.value


def test_a_client_with_the_nodes_empty_subject_is_its_spiffe_id(tmp_path: Path) -> None:
    certify(tmp_path, "unused")
    certs = tmp_path / "certs"
    key_file = issue(certs, "own", "/", f"subjectAltName=critical,{LOOPBACK}")
    cart, admin = (issue(certs, name, "/", f"subjectAltName=critical,URI:spiffe://example.org/{name}")
                   for name in ("cart", "admin"))
    with node(tmp_path, BY_CERTIFICATE | {"ssl.keystore.location": key_file, "ssl.principal.source": "spiffe,subject",
                                          "super.users": "User:spiffe://example.org/admin"}) as port:
        with channel(port, cart) as client:
            assert b"authoriz" in client.unary_unary(CREATE_TOPIC)(b"\n\5taken", timeout=TIMEOUT_SECONDS).lower()
            assert "User:spiffe://example.org/cart is no node" in refusal(client, NODE_ONLY_METHOD).details()
        with channel(port, admin) as client:
            assert "is no node" in refusal(client, NODE_ONLY_METHOD).details()
            client.unary_unary(CREATE_TOPIC)(b"\n\6orders", timeout=TIMEOUT_SECONDS)
        with Connection(port, login=Certificate(certs / "ca.pem", cart)) as connection:
            assert metadata(connection, "orders") == [NO_TOPIC]
            allowed = moldau("acl", "allow", "User:spiffe://example.org/cart", "--operation", "describe", "--topic",
                             "orders", "-b", f"localhost:{port}",
                             *settings(tmp_path, "security.protocol=SSL", f"ssl.keystore.location={admin}"),
                             cwd=tmp_path)
            assert allowed.code == OK, allowed
            wait_until(lambda: metadata(connection, "orders") == [0], "the ACL applies")


def test_a_certificate_for_servers_alone_is_named_by_check_and_at_start(tmp_path: Path) -> None:
    certify(tmp_path, "unused")
    certs = tmp_path / "certs"
    key_file = issue(certs, "own", "/CN=node", f"subjectAltName={LOOPBACK}", "extendedKeyUsage=serverAuth")
    checked = moldau("certificate", "check", key_file)
    assert checked.code == UNMET and "lacks clientAuth" in checked.err, checked
    assert moldau("certificate", "check", key_file, "--use", "server").code == OK
    options = {"node.id": 0, "log.dirs": tmp_path / "data", "listeners": "PLAINTEXT://:9092,CONTROLLER://:19092",
               "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
               "controller.quorum.voters": "0@localhost:19092,1@localhost:19093",
               "ssl.keystore.location": key_file, "ssl.truststore.location": certs / "ca.pem"}
    served = moldau("serve", *(f"--set={key}={value}" for key, value in options.items()))
    assert served.code != OK and "lacks clientAuth" in served.err, served


def test_a_revocation_ends_connections_at_every_port(tmp_path: Path) -> None:
    certs = tmp_path / "certs"
    for name in ("ann", "bob"):
        certify(tmp_path, name)
    assert moldau("certificate", "revoke", "--dir", certs, "-o", "json").json["revoked"] == 0
    ann, bob = (Certificate(certs / "ca.pem", certs / f"{name}.pem") for name in ("ann", "bob"))
    options = BY_CERTIFICATE | {"ssl.crl.location": "certs/crl.pem"}
    with node(tmp_path, options, http_scheme="https://") as port, channel(port, certs / "ann.pem") as client, \
            Connection(port, login=ann) as revoked, Connection(port, login=bob) as other:
        def web() -> http.client.HTTPSConnection:
            connection = http.client.HTTPSConnection("localhost", http_port(port), timeout=30, context=ann.context)
            connection.request("GET", "/livez")
            connection.getresponse().read()
            return connection

        browser = web()
        stream = client.unary_stream("/grpc.health.v1.Health/Watch")(b"", timeout=TIMEOUT_SECONDS)
        next(stream)
        assert metadata(revoked, "orders") == [NO_TOPIC]

        assert moldau("certificate", "revoke", certs / "ann.pem", "--dir", certs).code == OK
        assert revoked.closed()
        assert browser.sock.recv(1) == b""
        browser.close()
        with pytest.raises(grpc.RpcError) as ended:
            list(stream)
        assert ended.value.code() == grpc.StatusCode.UNAVAILABLE
        assert metadata(other, "orders") == [NO_TOPIC]

        with pytest.raises(OSError), Connection(port, login=ann) as reconnected:
            metadata(reconnected, "orders")
        pattern = rb"TLS: the certificate with serial number \S+ is revoked"
        wait_until(lambda: re.search(pattern, (tmp_path / "node-0/log").read_bytes()),
                   "the refusal names the certificate")
        with pytest.raises(OSError):
            web()
        wait_until(lambda: "is revoked" in refusal(client, CREATE_TOPIC).details(), "gRPC has reconnected")
    checked = moldau("certificate", "check", certs / "ann.pem", "--crl", certs / "crl.pem")
    assert checked.code == UNMET and "is revoked" in checked.err, checked


def install(source: Path, target: Path) -> None:
    shutil.copy(source, f"{target}.new")
    Path(f"{target}.new").rename(target)


def expired_authority(path: Path) -> Path:
    subprocess.run(["openssl", "x509", "-new", "-subj", "/CN=retired", "-days", "0", "-out", path,
                    "-key", path.parent / "new/authority.pem"], capture_output=True, check=True)
    time.sleep(1.1)  # it is valid for the second in which it was made
    return path


class Nodes:
    """A secured local cluster, with its authority in old/."""

    def __init__(self, folder: Path) -> None:
        self.cluster = Cluster(folder / "old", brokers=3, secure=True)

    def logged(self, broker: int, text: str) -> int:
        logs = self.cluster.folder.glob(f"broker-{broker}/*.log")
        return sum(log.read_text(encoding="utf-8").count(f"[listener CONTROLLER] {text}") for log in logs)

    def install_certificate(self, source: Path, broker: int) -> None:
        install(source, self.cluster.folder / f"broker-{broker}/node.pem")

    def renew(self, change_files: Callable[[], object]) -> None:
        def renewals(broker: int) -> int:
            return self.logged(broker, "new keys are used")

        before = {broker: renewals(broker) for broker in ALL}
        change_files()
        wait_until(lambda: all(renewals(broker) > before[broker] for broker in ALL), "all nodes use the new files")

    def warnings(self) -> str:
        status = self.cluster.run("cluster", "status", "-o", "json", "--timeout", TIMEOUT_SECONDS)
        return "\n".join(status.json["certificate_warnings"])


def run_step(step: int, folder: Path) -> None:
    """Runs the commands of one step of the runbook."""
    page = (ROOT / "docs/runbooks/authority.md").read_text(encoding="utf-8")
    commands = re.findall(r"^    (.+)$", page.split(f"\n## {step}. ")[1].split("\n## ")[0], re.MULTILINE)
    assert commands
    for command in commands:
        for documented, actual in zip(("moldau-0", "moldau-1", "moldau-2"), ("localhost", "127.0.0.1", "::1"),
                                      strict=True):
            command = command.replace(documented, actual)
        subprocess.run(re.sub("^moldau", str(BINARY), command), shell=True, check=True, cwd=folder, env=environment())


def reject_bad_renewals(nodes: Nodes, folder: Path) -> None:
    cluster = nodes.cluster
    nodes.install_certificate(folder / "new/moldau-node.pem", 0)
    nodes.install_certificate(issue(cluster.folder, "server", "/CN=moldau-node", f"subjectAltName={LOOPBACK}",
                                    "extendedKeyUsage=serverAuth"), 1)
    for expected in ("broker 0, listener CONTROLLER: new keys are rejected: this node's own trust store refuses",
                     "broker 1, listener CONTROLLER: new keys are rejected: the certificate's extended key usage "
                     "lacks clientAuth"):
        wait_until(lambda text=expected: text in nodes.warnings(), expected)
    assert Metrics(cluster, 1)("moldau_certificate_reload_rejected", listener="CONTROLLER") == 1
    install(folder / "original.pem", cluster.folder / "broker-0/node.pem")
    install(folder / "original.pem", cluster.folder / "broker-1/node.pem")


def check_expiry_is_reported(nodes: Nodes) -> None:
    expected = "the trusted authority CN=retired expired on"
    assert f"broker 2, listener CONTROLLER: {expected}" in nodes.warnings()
    assert nodes.logged(2, f"certificates need attention: {expected}") == 1
    metrics = Metrics(nodes.cluster, 2)
    for name, retired in (("expiry_seconds", lambda value: value < 0), ("renewal_due", lambda value: value == 1)):
        found = {(labels["kind"], labels["subject"] == "CN=retired", retired(value))
                 for metric, labels, value in metrics.samples if metric == f"moldau_certificate_{name}"}
        assert found == {("own", False, False), ("trusted", False, False), ("trusted", True, True)}
    for page in ("docs/metrics.md", "deploy/monitoring/alerts.yaml"):
        assert set(re.findall(r"moldau_certificate_\w+", (ROOT / page).read_text(encoding="utf-8"))) <= metrics.names()


def test_the_runbook_changes_the_authority_without_interrupting_clients(tmp_path: Path) -> None:
    nodes = Nodes(tmp_path)
    cluster = nodes.cluster
    cluster.start()
    try:
        cluster("topic", "create", "orders", "-p", 3, "-r", 3)
        shutil.copy(cluster.folder / "broker-0/node.pem", tmp_path / "original.pem")
        run_step(1, tmp_path)
        reject_bad_renewals(nodes, tmp_path)
        wait_until(lambda: not nodes.warnings(), "the old certificates are back")
        trust_store = cluster.folder / "ca.pem"  # shared by nodes and clients
        both = (tmp_path / "both.pem").read_bytes() + expired_authority(tmp_path / "retired.pem").read_bytes()
        (tmp_path / "both.pem").write_bytes(both)
        nodes.renew(lambda: install(tmp_path / "both.pem", trust_store))
        check_expiry_is_reported(nodes)

        load = started(tmp_path / "load", ",".join(map(cluster.address, ALL)), ["orders"], *cluster.login)
        try:
            run_step(2, tmp_path)
            nodes.renew(lambda: [nodes.install_certificate(tmp_path / "new/moldau-node.pem", broker) for broker in ALL])
            nodes.renew(lambda: install(tmp_path / "new/ca.pem", trust_store))
            wait_until(lambda: "gRPC connection with" in cluster.log(), "old connections are closed")
            acknowledged = load.counts()["acknowledged"]
            wait_until(lambda: load.counts()["acknowledged"] > acknowledged, "clients go on")
            without_errors(load)
        finally:
            load.close()
        cluster("wait", "isr", "--timeout", TIMEOUT_SECONDS)
        assert nodes.warnings() == ""
    finally:
        cluster.close()

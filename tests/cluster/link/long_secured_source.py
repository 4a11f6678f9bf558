"""Links to an Apache Kafka with TLS, mutual TLS, each SASL mechanism, expiring sessions and an authorizer."""

import base64
import dataclasses
import http.server
import json
import pathlib
import subprocess
import threading
import time
from collections.abc import Iterator

import pytest

from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.ports import controller_port, free_port
from tests.support.issuer import encoded
from tests.support.link import SourceKafka, link_status, running_kafka, wait_for_end, wait_for_note, wait_for_syncs

PASSWORD = "pass-w0rd-of-the-link"
SESSION_SECONDS = 5
MODULES = "org.apache.kafka.common.security"
# The PLAINTEXT listener is the test's own. Kafka's default validator accepts unsigned tokens.
SETTINGS = """
listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port},LOGIN://{login},MUTUAL://{mutual}
advertised.listeners=PLAINTEXT://127.0.0.1:{port},LOGIN://{login},MUTUAL://{mutual}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:SASL_SSL,MUTUAL:SSL
ssl.keystore.type=PEM
ssl.keystore.location={keys}/broker.pem
ssl.truststore.type=PEM
ssl.truststore.location={keys}/ca.pem
listener.name.mutual.ssl.client.auth=required
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER
listener.name.login.plain.sasl.jaas.config={modules}.plain.PlainLoginModule required user_link="{password}";
listener.name.login.scram-sha-512.sasl.jaas.config={modules}.scram.ScramLoginModule required;
listener.name.login.oauthbearer.sasl.jaas.config={modules}.oauthbearer.OAuthBearerLoginModule required;
connections.max.reauth.ms={session_ms}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
"""


class TokenHandler(http.server.BaseHTTPRequestHandler):
    """Issues unsigned tokens to the client "link"."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        is_known = self.headers["Authorization"] == "Basic " + base64.b64encode(f"link:{PASSWORD}".encode()).decode()
        parts = ({"alg": "none"}, {"sub": "link", "iat": time.time() - 1, "exp": time.time() + 3600})
        token = "".join(encoded(json.dumps(part).encode()) + "." for part in parts)
        body = json.dumps({"access_token": token, "expires_in": 3600} if is_known else {"error": "invalid_client"})
        self.send_response(200 if is_known else 401)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass


@dataclasses.dataclass
class SecuredSource:
    kafka: SourceKafka
    keys: pathlib.Path
    login_port: int
    token_url: str

    def link_options(self, way: str, more: str = "") -> list[object]:
        """The options of `link create` for one way to authenticate. `more` overrides properties."""
        sasl = f"security.protocol=SASL_SSL\nssl.ca.location={self.keys}/ca.pem\n"
        properties = {
            "plain": f"{sasl}sasl.mechanism=PLAIN\nsasl.username=link\nsasl.password={PASSWORD}\n",
            "scram": f"{sasl}sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config={MODULES}.scram.ScramLoginModule required "
                     f'username="link" password="{PASSWORD}";\n',
            "oauth": f"{sasl}sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url={self.token_url}\n"
                     f"sasl.oauthbearer.client.id=link\nsasl.oauthbearer.client.secret={PASSWORD}\n",
            "mutual": f"security.protocol=SSL\nssl.truststore.location={self.keys}/ca.pem\n"
                      f"ssl.keystore.location={self.keys}/link.p12\nssl.keystore.password={PASSWORD}\n"}[way]
        file = self.keys / "client.properties"
        file.write_text(properties + more, encoding="utf-8")
        return ["--source", f"127.0.0.1:{self.login_port + (way == 'mutual')}", "--source-config", file]

    def fill(self, topic: str) -> None:
        self.kafka.create_topic(topic)
        self.kafka("produce", topic, stdin="a\nb\n")


def make_keys(keys: pathlib.Path) -> None:
    for arguments in (["broker", "--host", "127.0.0.1", "--dir", keys], ["link", "--dir", keys],
                      ["stranger", "--dir", keys / "other"]):
        assert moldau("certificate", "make", *arguments).code == OK
    subprocess.run(["openssl", "pkcs12", "-export", "-in", keys / "link.pem", "-out", keys / "link.p12", "-passout",
                    f"pass:{PASSWORD}"], check=True)


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SecuredSource]:
    keys = tmp_path_factory.mktemp("keys")
    make_keys(keys)
    port = free_port(3)
    settings = SETTINGS.format(port=port, controller_port=controller_port(port), login=f"127.0.0.1:{port + 1}",
                               mutual=f"127.0.0.1:{port + 2}", keys=keys, modules=MODULES,
                               password=PASSWORD, session_ms=SESSION_SECONDS * 1000)
    with (running_kafka(tmp_path_factory.mktemp("kafka") / "nodes", settings, port=port) as kafka,
          http.server.HTTPServer(("127.0.0.1", 0), TokenHandler) as issuer):
        threading.Thread(target=issuer.serve_forever, args=(0.05,), daemon=True).start()
        kafka("user", "create", "link", "--mechanism", "SCRAM-SHA-512", stdin=PASSWORD)
        for principal in ("link", "User:CN=link"):  # only the rights that docs/links.md lists
            kafka("acl", "allow", principal, "--topic", "*", "--operation", "read", "--operation", "describe-configs")
            kafka("acl", "allow", principal, "--group", "*", "--operation", "describe")
            kafka("acl", "allow", principal, "--cluster", "--operation", "describe", "--operation", "describe-configs")
        yield SecuredSource(kafka, keys, port + 1, f"http://127.0.0.1:{issuer.server_port}/token")
        issuer.shutdown()


@pytest.mark.parametrize("way", ["plain", "scram", "oauth", "mutual"])
def test_a_link_copies_and_promotes_and_shows_no_secret(secured: SecuredSource, destination: Cluster, way: str) -> None:
    secured.fill(way)
    shown = repr(destination("link", "create", way, *secured.link_options(way), "--topic", way,
                             "--set", "promote.quiet.ms=0"))
    wait_for_end(destination, way, 2)
    wait_for_syncs(destination, way, "options", "groups", "quotas")
    wait_for_note(destination, way, "acls", "no effect until this cluster has an authorizer")
    verified = destination("link", "verify", way, *secured.link_options(way)[2:])
    assert "no differences in 2 records" in verified.out
    shown += repr(verified) + repr(destination("link", "promote", way))
    shown += repr(destination("link", "status", way)) + str(link_status(destination, way)) + destination.log()
    assert PASSWORD not in shown
    assert "PRIVATE KEY" not in shown
    destination("link", "delete", way, "--yes")


def client_ports(server_port: int) -> set[str]:
    """The local ports of the established connections to a port on loopback."""
    rows = [line.split() for line in pathlib.Path("/proc/net/tcp").read_text(encoding="ascii").splitlines()]
    return {row[1] for row in rows if row[2].endswith(f":{server_port:04X}") and row[3] == "01"}


def test_sessions_are_renewed_without_reconnecting(secured: SecuredSource, destination: Cluster) -> None:
    secured.fill("renewed")
    destination("link", "create", "renewed", *secured.link_options("scram"), "--topic", "renewed")
    wait_for_end(destination, "renewed", 2)
    before = client_ports(secured.login_port)
    time.sleep(SESSION_SECONDS)
    secured.kafka("produce", "renewed", stdin="c\n")
    wait_for_end(destination, "renewed", 3)
    assert before
    assert before <= client_ports(secured.login_port)


@pytest.mark.parametrize(("way", "more", "reason"), [
    ("plain", "sasl.password=wrong", "refuses the log-in of 'link' by PLAIN"),
    ("plain", "sasl.mechanism=SCRAM-SHA-256", "Set sasl.mechanism to one of them"),
    ("plain", "security.protocol=SASL_PLAINTEXT", "security.protocol"),
    ("plain", "ssl.ca.location={keys}/other/ca.pem", "certificate is refused"),
    ("oauth", "sasl.oauthbearer.client.secret=wrong", "HTTP 401: invalid_client"),
    ("mutual", "ssl.keystore.location=", "TLS"),
], ids=["password", "mechanism", "plaintext", "authority", "client-secret", "no-certificate"])
def test_wrong_settings_create_no_link(secured: SecuredSource, destination: Cluster, way: str, more: str,
                                       reason: str) -> None:
    options = secured.link_options(way, more.format(keys=secured.keys))
    result = destination.run("link", "create", "wrong", *options)
    assert result.code != OK
    assert reason in result.err
    assert "wrong" not in [link["name"] for link in destination("link", "list", "-o", "json").json]

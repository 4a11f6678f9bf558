"""The three containers of compose.secure.yaml, set up as described in docs/runbooks/containers.md."""

import ssl
import urllib.error
import urllib.request

import pytest

from tests.deploy.manifests import DEPLOY, output, python_program
from tests.deploy.podman import podman_or_skip
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import wait_until

BOOTSTRAP = "localhost:9092,localhost:9093,localhost:9094"
CLIENT = """security.protocol=SASL_SSL
ssl.ca.location={authority}
sasl.mechanism=SCRAM-SHA-256
sasl.username={user}
sasl.password={password}
"""


@pytest.fixture
def podman(tmp_path):
    podman = podman_or_skip(tmp_path)
    try:
        podman.inside(ROOT / "dev", "image", "--program", BINARY)
        yield podman
    finally:
        podman.close()


def container(name):
    return f"moldau-secure_{name}_1"


def start(podman, users):
    users.mkdir()
    (users / "initial.users").write_text("admin=first secret\n", encoding="ascii")
    (users / "client.properties").write_text(
        CLIENT.format(authority="/etc/moldau/tls/ca.pem", user="admin", password="first secret"), encoding="ascii")
    podman.inside(python_program("podman-compose"), f"--file={DEPLOY / 'docker/compose.secure.yaml'}",
                  f"--file={DEPLOY / 'docker/compose.secure-registry.yaml'}", "up", "-d", MOLDAU_USERS=str(users))
    for node in map(container, ("moldau-0", "moldau-1", "moldau-2")):
        wait_until(lambda name=node: "ready: node" in podman("logs", name), f"{node} serves")


def https_get(url, authority):
    with urllib.request.urlopen(url, timeout=60, context=ssl.create_default_context(cafile=authority)) as response:
        return response.read()


def test_clients_are_limited_by_their_acls(podman, tmp_path):
    start(podman, tmp_path / "users")
    node, topic = container("moldau-0"), "orders"
    podman("exec", node, "moldau", "wait", "isr")
    podman("healthcheck", "run", node)
    podman("exec", node, "moldau", "topic", "create", topic)
    created = podman("exec", node, "moldau", "user", "create", "billing", "--generate")
    podman("cp", f"{node}:/etc/moldau/tls/ca.pem", tmp_path / "ca.pem")
    assert podman.call(https_get, "https://localhost:9644/livez", tmp_path / "ca.pem") == b"ok\n"
    with pytest.raises(urllib.error.HTTPError, match="401"):
        podman.call(https_get, "https://localhost:8182/subjects", tmp_path / "ca.pem")
    client = tmp_path / "client.properties"
    client.write_text(CLIENT.format(authority=tmp_path / "ca.pem", user="billing",
                                    password=created.split("password: ")[1].strip()), encoding="ascii")
    describe = (BINARY, "topic", "describe", topic, "-b", BOOTSTRAP)
    podman.inside(*describe, code=1, seconds=60)
    podman.inside(*describe, "--command-config", client, code=1)
    podman("exec", node, "moldau", "acl", "allow", "billing", "--operation", "describe",
           "--operation", "describe-configs", "--topic", topic)
    wait_until(lambda: topic in podman.inside(*describe, "--command-config", client), "it may")


def test_the_image_has_the_public_certificate_authorities(tmp_path):
    output(DEPLOY / "docker/collect.sh", BINARY, tmp_path)
    bundle = "/etc/ssl/certs/ca-certificates.crt"  # libcurl's
    assert str((tmp_path / "root/usr/lib/ssl/cert.pem").readlink()) == bundle  # OpenSSL's
    context = ssl.create_default_context(cafile=f"{tmp_path}/root{bundle}")
    assert any("ISRG Root X1" in str(certificate["subject"]) for certificate in context.get_ca_certs())

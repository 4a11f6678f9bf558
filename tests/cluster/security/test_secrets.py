"""No response, command output or log of a node contains a secret."""

import base64
import re
import subprocess

import pytest
from kafka.admin import ConfigResource, ConfigResourceType, KafkaAdminClient

from tests.harness.command import ERROR, OK, environment, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.login import Login
from tests.support.web import get

MARKER = "hunter2"
SECRETS = {
    "ssl.keystore.password": MARKER,
    "ssl.keystore.key": f"-----BEGIN PRIVATE KEY-----{MARKER}",
    "listener.name.plaintext.ssl.truststore.password": MARKER,
    "listener.name.plaintext.plain.sasl.jaas.config":
        f'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="{MARKER}";',
    "delegation.token.secret.key": MARKER,
}
SETTINGS = [f"{key}={value}" for key, value in SECRETS.items()]


def describe_configs(cluster, **login):
    admin = KafkaAdminClient(bootstrap_servers=cluster.address(), **login)
    response = admin.describe_configs([ConfigResource(ConfigResourceType.BROKER, "0")], config_filter="all")
    admin.close()
    return str(response)


def test_a_broker_reveals_no_secret(broker):
    response = describe_configs(broker)
    assert "ssl.keystore.password" in response and MARKER not in response
    assert "ready" in broker.log() and MARKER not in broker.log()


@pytest.mark.parametrize("key", SECRETS)
def test_commands_reveal_no_secret(key, tmp_path):
    setting = f"--set={key}={SECRETS[key]}"
    kafka_properties = tmp_path / "kafka.properties"
    kafka_properties.write_text(f"{key}={SECRETS[key]}\n", encoding="utf-8")
    for command in (["explain", key, setting], ["check", setting], ["migrate", kafka_properties]):
        for more in ([], ["-o", "json"]):
            result = moldau("config", *command, *more)
            assert result.code == OK and MARKER not in result.out + result.err, result


def test_a_key_that_lost_its_first_line_is_not_revealed(tmp_path):
    """This happens when a key is pasted without backslashes."""
    file = tmp_path / "server.properties"
    file.write_text(f"ssl.keystore.key=-----BEGIN PRIVATE KEY-----\nMIIEvQ{MARKER}/AgE==\n", encoding="utf-8")
    for command in (["check", "--config", file], ["migrate", file]):
        result = moldau("config", *command, "-o", "json")
        assert result.code == ERROR and MARKER not in result.out + result.err, result


OLD, NEW, GUESSED = "first-of-ann", "second-of-ann", "guessed-of-ann"
QUERIES = [["user", "list"], ["acl", "list"], ["quota", "list"], ["broker", "list"], ["broker", "describe", 0],
           ["cluster", "status"], ["controller", "status"], ["topic", "list"], ["group", "list"], ["token", "list"]]


class TracingNode:
    """A secured node that logs at trace level."""

    def __init__(self, folder):
        self.cluster = Cluster(folder / "cluster", secure=True)
        self.cluster.start()
        with open(f"/proc/{self.cluster.broker()['pid']}/cmdline", encoding="utf-8") as command:
            self.command = command.read().rstrip("\0").split("\0")
        self.cluster.local("stop")
        self.path = folder / "log"
        self.token_key = self.cluster.folder / "token.key"
        with open(self.path, "wb") as log:
            self.process = subprocess.Popen(
                [*self.command, "--log-level", "trace"], stdout=log, stderr=log,
                env={**environment(), "MOLDAU_DELEGATION_TOKEN_SECRET_KEY_FILE": str(self.token_key)})
        wait_until(lambda: "ready: node" in self.log(), "it serves")

    def log(self):
        return self.path.read_text(encoding="utf-8")

    def close(self):
        self.process.terminate()
        self.process.wait()


@pytest.fixture(scope="module")
def tracing_node(tmp_path_factory):
    node = TracingNode(tmp_path_factory.mktemp("talkative"))
    yield node
    node.close()


def basic(user, password):
    return base64.b64encode(f"{user}:{password}".encode()).decode()


def log_in_as_ann(cluster):
    """Logs in over Kafka and HTTP with the current, an old and a wrong password. Returns all secrets sent."""
    for verb, password in (("create", OLD), ("password", NEW)):
        cluster("user", verb, "ann", stdin=f"{password}\n")
    for password, code in ((NEW, OK), (OLD, ERROR), (GUESSED, ERROR)):
        cluster("topic", "list", code=code, env={"MOLDAU_SASL_USERNAME": "ann", "MOLDAU_SASL_PASSWORD": password})
        status, _ = get(cluster, "/v1/cluster", Authorization=f"Basic {basic('ann', password)}")
        assert status == (403 if code == OK else 401)
    return {OLD, NEW, GUESSED, *(basic("ann", password) for password in (OLD, NEW, GUESSED))}


def keys_in(folder):
    """Each line of each private key."""
    for path in folder.rglob("*.pem"):
        for key in re.findall(r"BEGIN PRIVATE KEY-----\n(.*?)\n-----END", path.read_text(encoding="ascii"), re.DOTALL):
            yield from key.splitlines()


def test_a_secured_node_reveals_none_of_the_secrets_that_it_handles(tracing_node):
    cluster = tracing_node.cluster
    admin = Login(cluster.folder / "client.properties")
    header = basic(admin.user, admin.password)
    token = cluster("token", "create", "-o", "json").json["secret"]
    secrets = {admin.password, header, token, tracing_node.token_key.read_text(encoding="ascii").strip(),
               *log_in_as_ann(cluster), *keys_in(cluster.folder)}
    outputs = {" ".join(map(str, query)): cluster(*query, "-o", "json").out for query in QUERIES}
    outputs["DescribeConfigs"] = describe_configs(
        cluster, security_protocol="SASL_SSL", ssl_cafile=admin.authority, sasl_mechanism=admin.mechanism,
        sasl_plain_username=admin.user, sasl_plain_password=admin.password)
    for path in ("/metrics", "/v1/cluster", "/v1/partitions"):
        status, outputs[path] = get(cluster, path, Authorization=f"Basic {header}")
        assert status == 200, outputs[path]
    for key in ("initial.users.file", "ssl.keystore.location"):
        outputs[f"config explain {key}"] = moldau("config", "explain", key, *tracing_node.command[2:], "-o", "json").out
    outputs["its command"] = " ".join(tracing_node.command)
    outputs["its log"] = cluster.log() + tracing_node.log()
    assert "ann" in outputs["user list"] and "wrong user name or password" in outputs["its log"]
    assert len(secrets) > 10 and all(outputs.values())
    for source, text in outputs.items():
        assert not [secret for secret in secrets if secret in text], source

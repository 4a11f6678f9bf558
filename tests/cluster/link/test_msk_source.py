"""Links and commands log in by AWS IAM. No test contacts AWS: tests/support/msk.py checks the tokens."""

import contextlib
import os

import pytest
from botocore.credentials import Credentials

from tests.harness.command import OK, moldau
from tests.harness.local import Cluster
from tests.harness.nodes import Moldau, healthy
from tests.harness.paths import BINARY
from tests.harness.ports import controller_port, free_port
from tests.harness.waiting import wait_until
from tests.support.link import create_link, link_status, wait_for_end, wait_for_syncs
from tests.support.msk import REGION, running_msk

USER = Credentials("AKIAUSER", "a/secret+of=the-user")
ROLE = Credentials("ASIAROLE", "a-secret-of-the-role", "a/session+token==")
BROKERS = Credentials("AKIABROKER", "a-secret-of-the-broker")
IAM = "sasl.mechanism=AWS_MSK_IAM"
# The two ways in AWS's instructions for Java.
MECHANISM = (IAM, "sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;")
HANDLER = ("sasl.mechanism=OAUTHBEARER",
           "sasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler")
SETTINGS = """
listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port},PROXIED://127.0.0.1:{proxied}
advertised.listeners=PLAINTEXT://127.0.0.1:{port},PROXIED://127.0.0.1:{proxy}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PROXIED:PLAINTEXT
"""


def keys(credentials):
    return (f"sasl.aws.region={REGION}", f"sasl.aws.access.key.id={credentials.access_key}",
            f"sasl.aws.secret.access.key={credentials.secret_key}", f"sasl.aws.session.token={credentials.token or ''}")


def variables(credentials):
    return {"AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": credentials.access_key,
            "AWS_SECRET_ACCESS_KEY": credentials.secret_key, "AWS_SESSION_TOKEN": credentials.token or ""}


class Source:
    def __init__(self, folder, nodes, msk):
        self.folder, self.nodes, self.msk = folder, nodes, msk
        self.address = f"127.0.0.1:{msk.server_address[1]}"

    def properties(self, *lines):
        file = self.folder / "client.properties"
        file.write_text("\n".join(["security.protocol=SASL_SSL", f"ssl.ca.location={self.folder}/ca.pem", *lines, ""]))
        return file

    def produce(self, topic):
        assert moldau("produce", topic, "-b", self.nodes.addresses(), stdin="hello\n").code == OK

    def fill(self, topic):
        assert moldau("topic", "create", topic, "-p", 1, "-b", self.nodes.addresses()).code == OK
        self.produce(topic)


@pytest.fixture(scope="module", autouse=True)
def without_the_developers_credentials():
    with pytest.MonkeyPatch.context() as patch:
        for name in [name for name in os.environ if name.startswith("AWS_")]:
            patch.delenv(name)
        yield


@pytest.fixture(scope="module")
def source(tmp_path_factory):
    folder = tmp_path_factory.mktemp("msk")
    assert moldau("certificate", "make", "msk", "--host", "127.0.0.1", "--dir", folder).code == OK
    port = free_port(3)
    with (Moldau(BINARY, folder / "nodes", port, ids=[0]) as nodes,
          running_msk(port + 2, port + 1, folder / "msk.pem") as msk):
        nodes.make(SETTINGS.format(port=port, controller_port=controller_port(port), proxied=port + 1, proxy=port + 2))
        nodes.start()
        healthy(nodes)
        msk.credentials = {one.access_key: one for one in (USER, ROLE, BROKERS)}
        yield Source(folder, nodes, msk)


@pytest.mark.parametrize(("topic", "lines", "env"), [
    ("by-keys", (*MECHANISM, *keys(USER)), {}),
    ("by-environment", HANDLER, variables(ROLE)),
])
def test_commands_log_in(source, topic, lines, env):
    for arguments in (("topic", "create", topic, "-p", 1), ("produce", topic), ("consume", topic, "-e")):
        result = moldau(*arguments, "-b", source.address, "--command-config", source.properties(*lines),
                        stdin="hello\n", env=env)
        assert result.code == OK, result
    assert result.out == "hello\n"


@pytest.mark.parametrize(("lines", "reason"), [
    ((*keys(USER), "sasl.aws.secret.access.key=wrong"), "refuses the log-in"),
    ((*keys(USER), "sasl.aws.region=us-east-1"), "refuses the log-in"),
    ((*keys(USER), "sasl.aws.region=example.org/"), "Set sasl.aws.region"),
    ((*keys(USER), "sasl.aws.secret.key=misspelled"), "there is no option sasl.aws.secret.key"),
    ((*keys(USER), "security.protocol=SASL_PLAINTEXT"), "Set security.protocol=SASL_SSL"),
    ((*keys(USER), 'sasl.jaas.config=IAMLoginModule required awsRoleArn="other";'), "awsRoleArn"),
    ((f"sasl.aws.region={REGION}",), "must have AWS_ACCESS_KEY_ID"),
], ids=["key", "region", "no-region", "typo", "plaintext", "role", "no-keys"])
def test_a_command_names_its_mistake(source, lines, reason):
    result = moldau("topic", "list", "-b", source.address, "--command-config", source.properties(IAM, *lines))
    assert result.code != OK
    assert reason in result.err


def test_a_link_copies_with_its_own_keys_and_takes_new_ones(source, destination):
    source.fill("orders")
    config = ("--source-config", source.properties(*HANDLER, *keys(ROLE)))
    assert "the rights of IAM users" in destination.run("link", "check", "--source", source.address, *config).out
    create_link(destination, "own", source.address, "orders", *config)
    wait_for_end(destination, "orders", 1)
    wait_for_syncs(destination, "own", "options", "groups")
    status = link_status(destination, "own")
    assert "acls" not in [sync["kind"] for sync in status["syncs"]]
    assert not any(secret in str(status) + destination.log() for secret in (ROLE.secret_key, ROLE.token))

    source.msk.logins.clear()
    destination("link", "alter", "own", "--source-config", source.properties(IAM, *keys(USER)))
    wait_until(lambda: USER.access_key in source.msk.logins, "the link logs in with the new keys")
    source.produce("orders")
    wait_for_end(destination, "orders", 2)


@pytest.mark.parametrize("allowed", ["none", "environment"])
def test_the_brokers_credentials_need_the_operators_consent(source, tmp_path, allowed):
    source.fill(allowed)
    source.msk.logins.clear()
    with contextlib.closing(Cluster(tmp_path / "cluster")) as cluster:
        cluster.start(f"--set=link.aws.credentials={allowed}", env=variables(BROKERS))

        def create(credentials):
            file = source.properties(IAM, f"sasl.aws.region={REGION}", f"sasl.aws.credentials={credentials}")
            return cluster.run("link", "create", "l", "--source", source.address, "--topic", allowed,
                               "--source-config", file)

        assert "is keys or broker" in create("environment").err
        created = create("broker")
        if allowed == "none":
            assert "set link.aws.credentials on all brokers" in created.err
        else:
            wait_for_end(cluster, allowed, 1)
        assert (BROKERS.access_key in source.msk.logins) == (allowed != "none")

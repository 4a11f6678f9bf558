"""`moldau local start --secure`: only clients with the generated settings can connect."""

import re
import stat

import kafka
import pytest

from tests.harness.command import ERROR, UNAVAILABLE, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import TIMEOUT_SECONDS

PASTED = "kafka-python:\n"


@pytest.fixture(scope="module")
def secured(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", brokers=3)
    cluster.start_output = cluster.start("--secure").out
    yield cluster
    cluster.close()


def as_admin(cluster, *arguments, **options):
    """Runs a command as the initial user."""
    return cluster(*arguments, "--command-config", cluster.folder / "client.properties", **options)


def pasted(cluster):
    """The options for kafka-python that the start command printed."""
    call = cluster.start_output.split(PASTED, 1)[1].split(")", 1)[0].split("(", 1)[1]
    return dict(re.findall(r"(\w+)='([^']*)'", call))


def test_the_settings_to_paste_work(secured):
    options = pasted(secured)
    producer = kafka.KafkaProducer(**options)
    producer.send("test", b"test message").get(timeout=60)
    producer.close()
    consumer = kafka.KafkaConsumer("test", group_id="test_group", auto_offset_reset="earliest", **options)
    assert next(consumer).value == b"test message"
    consumer.close()


def test_commands_log_in_with_the_same_file_as_kafkas_tools(secured):
    as_admin(secured, "produce", "lines", stdin="one\ntwo\n")
    assert as_admin(secured, "consume", "lines", "-e").out.splitlines() == ["one", "two"]
    assert len(as_admin(secured, "broker", "list", "-o", "json").json) == 3
    assert "HEALTHY" in as_admin(secured, "cluster", "status").out
    assert {row["state"] for row in secured.status()} == {"running"}


def test_the_error_without_settings_names_the_missing_option(secured):
    refused = secured("topic", "list", code=ERROR)
    assert "--command-config" in refused.err


def test_a_wrong_password_is_refused(secured):
    refused = as_admin(secured, "topic", "list", code=ERROR, env={"MOLDAU_SASL_PASSWORD": "guessed",
                                                                   "MOLDAU_SASL_USERNAME": "admin"})
    assert "refuses the log-in of 'admin'" in refused.err
    assert "guessed" not in refused.err


def test_a_stranger_is_not_trusted(secured, tmp_path):
    assert moldau("certificate", "make", "other", "--dir", tmp_path).code == 0
    refused = as_admin(secured, "topic", "list", code=ERROR, env={"MOLDAU_SSL_CA_LOCATION": str(tmp_path / "ca.pem")})
    assert "ssl.truststore.location" in refused.err


def test_secrets_are_readable_only_by_their_owner_and_are_not_logged(secured):
    password = pasted(secured)["sasl_plain_password"]
    secrets = [secured.folder / name for name in ("client.properties", "initial.users", "authority.pem", "admin.pem",
                                                      "token.key")]
    secrets += secured.folder.glob("broker-*/node.pem")
    assert len(secrets) == 8
    assert {stat.S_IMODE(path.stat().st_mode) for path in secrets} == {0o600}
    for path in secured.folder.glob("broker-*/*"):
        if path.is_file():
            assert password not in path.read_text(encoding="utf-8"), path


def test_acl_explain_shows_what_a_user_may_do(secured):
    as_admin(secured, "acl", "allow", "ann", "--operation", "read", "--topic", "orders")
    assert "may read" in as_admin(secured, "acl", "explain", "ann", "read", "--topic", "orders").out
    refused = as_admin(secured, "acl", "explain", "ann", "write", "--topic", "orders", code=UNAVAILABLE)
    assert "moldau acl allow User:ann --operation write --topic=orders" in refused.err
    assert len(as_admin(secured, "acl", "remove", "ann", "-o", "json").json["removed"]) == 1


def test_a_host_name_in_an_acl_gets_a_warning(secured):
    denied = as_admin(secured, "acl", "deny", "far", "--operation", "read", "--topic", "t", "--host", "localhost")
    assert "no client matches the host 'localhost'" in denied.err
    as_admin(secured, "acl", "remove", "far")


def test_an_explanation_names_what_it_assumes_and_a_remedy_that_works(secured):
    denied = as_admin(secured, "acl", "deny", "group:ops", "--operation", "read", "--topic", "t")
    assert "did you mean Group:ops?" in denied.err
    refused = as_admin(secured, "acl", "explain", "group:ops", "read", "--topic", "t", "--member-of", "a",
                       code=UNAVAILABLE)
    assert "from 127.0.0.1 (--host), in Group:a (--member-of)" in refused.err
    assert "moldau acl remove" in refused.err and "moldau acl allow" not in refused.err
    as_admin(secured, "acl", "remove", "group:ops")


def test_a_token_stands_for_its_owner_until_it_is_deleted(secured, tmp_path):
    token = as_admin(secured, "token", "create", "--renewer", "ann", "-o", "json").json
    assert (token["owner"], token["renewers"]) == ("User:admin", ["User:ann"])
    settings = (secured.folder / "client.properties").read_text(encoding="utf-8")
    settings = re.sub('username="[^"]*" password="[^"]*"',
                      f'username="{token["token"]}" password="{token["secret"]}" tokenauth="true"', settings)
    holder = tmp_path / "token.properties"
    holder.write_text(settings, encoding="utf-8")
    assert "lines" in secured("topic", "list", "--command-config", holder).out
    refused = secured("token", "list", "--command-config", holder, code=ERROR)
    assert "not with a token" in refused.err

    listed = as_admin(secured, "token", "list").out
    assert token["token"] in listed and token["secret"] not in listed
    assert token["secret"] in as_admin(secured, "token", "list", "--secrets").out
    assert "expires in 30 min" in as_admin(secured, "token", "renew", token["token"], "--for", "30m").out
    as_admin(secured, "token", "expire", token["token"])
    assert as_admin(secured, "token", "list", "-o", "json").json == []
    refused = secured("topic", "list", "--command-config", holder, code=ERROR)
    assert "refuses the log-in" in refused.err and token["secret"] not in refused.err


def test_a_cluster_stays_secured(secured):
    secured.local("stop")
    secured.start()
    as_admin(secured, "wait", "isr", "--timeout", TIMEOUT_SECONDS)
    assert as_admin(secured, "consume", "lines", "-e").out.splitlines() == ["one", "two"]


def test_an_open_cluster_is_not_locked(cluster):
    cluster.start()
    cluster.local("stop")
    assert "is open" in cluster.local("start", "--secure", code=ERROR).err

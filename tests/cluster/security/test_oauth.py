"""OAUTHBEARER: how a broker fetches the issuer's keys, and the groups that tokens grant."""

import contextlib
import time

import confluent_kafka
import pytest

from tests.harness.command import OK, USAGE, moldau
from tests.harness.local import Cluster
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.calls import create_on, create_topics, end_offset, metadata
from tests.support.issuer import Issuer, KeyServer
from tests.support.login import RefusedError, TokenLogin
from tests.support.wire import Connection

MECHANISM_PREFIX = "listener.name.sasl_ssl.oauthbearer."
URL = "sasl.oauthbearer.jwks.endpoint.url"
TOPIC_AUTHORIZATION_FAILED = 29


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    return Issuer(tmp_path_factory.mktemp("issuer"), "first")


@contextlib.contextmanager
def started(folder, options, code=OK, brokers=1):
    cluster = Cluster(folder / "cluster", brokers=brokers, secure=True)
    options = {"sasl.enabled.mechanisms": "SCRAM-SHA-256,OAUTHBEARER",
               "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms": 200, **options}
    try:
        cluster.started = cluster.start(*(f"--set={key}={value}" for key, value in options.items()), code=code)
        yield cluster
    finally:
        cluster.close()


def logs_in(cluster, token):
    try:
        with Connection(cluster.port, login=TokenLogin(cluster.folder / "ca.pem", token)):
            return True
    except RefusedError:
        return False


def test_an_issuer_that_is_down_at_the_start(issuer, tmp_path):
    with KeyServer() as server, started(tmp_path, {URL: server.url.replace("//", "//ann:hunter2@")}) as cluster:
        assert not logs_in(cluster, issuer.token())
        wait_until(lambda: f"can't be read, no token is accepted: {server.url}" in cluster.log(), "it is logged")
        server.issuers.append(issuer)
        wait_until(lambda: logs_in(cluster, issuer.token()), "the keys are fetched")

        rotated = Issuer(tmp_path, "second")
        server.issuers = [rotated]
        wait_until(lambda: logs_in(cluster, rotated.token()), "an unknown key is fetched")
        assert not logs_in(cluster, issuer.token())
        assert "hunter2" not in cluster.log()


def jaas(**stores):
    options = " ".join(f'ssl.{store}.location="{path}"' for store, path in stores.items())
    return {MECHANISM_PREFIX + "sasl.jaas.config":
            f"org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required {options};"}


def test_a_private_authority_and_redirects(issuer, tmp_path):
    for name, folder in (("issuer", "company"), ("broker", "company"), ("issuer", "other")):
        assert moldau("certificate", "make", name, "--host", "127.0.0.1", "--dir", tmp_path / folder).code == OK
    company, trusted = tmp_path / "company", tmp_path / "trusted.pem"
    trusted.write_bytes((tmp_path / "other/ca.pem").read_bytes())
    with (KeyServer(issuer, certificate=company / "issuer.pem", authority=company / "ca.pem") as server,
          KeyServer(issuer) as without_tls):
        server.redirects["/keys"] = without_tls.url
        stores = jaas(truststore=trusted, keystore=company / "broker.pem")
        with started(tmp_path, {MECHANISM_PREFIX + URL: f"{server.url}/keys", **stores}) as cluster:
            wait_until(lambda: "a private authority is named by" in cluster.log(), "the issuer is not trusted")
            renewed = tmp_path / "renewed.pem"
            renewed.write_bytes((company / "ca.pem").read_bytes())
            renewed.replace(trusted)
            wait_until(lambda: "redirected to a protocol other than https" in cluster.log(), "TLS is kept")
            assert not logs_in(cluster, issuer.token())
            server.redirects["/keys"] = "/moved"
            wait_until(lambda: logs_in(cluster, issuer.token()), "the keys are fetched")


def test_a_missing_trust_store_ends_the_start(tmp_path):
    with KeyServer() as server:
        options = {URL: server.url.replace("http:", "https:"), **jaas(truststore=tmp_path / "missing.pem")}
        with started(tmp_path, options, code=USAGE) as cluster:
            assert "oauthbearer.sasl.jaas.config: ssl.truststore.location" in cluster.started.err + cluster.log()


@pytest.fixture(scope="module")
def with_groups(issuer, tmp_path_factory):
    with KeyServer(issuer) as server, started(tmp_path_factory.mktemp("groups"), {
            URL: server.url, "sasl.oauthbearer.groups.claim.name": "realm_access.roles"}) as cluster:
        cluster("topic", "create", "orders")
        cluster("acl", "allow", "Group:writers", "--producer", "--topic", "orders")
        cluster("acl", "deny", "Group:suspended", "--operation", "all", "--topic", "orders")
        yield cluster


def member_of(issuer, *roles):
    return issuer.token(sub="ann", realm_access={"roles": roles})


@pytest.mark.parametrize("roles, error", [(["writers", "staff"], None), (["staff"], TOPIC_AUTHORIZATION_FAILED),
                                          (["writers", "suspended"], TOPIC_AUTHORIZATION_FAILED)])
def test_groups_decide_what_librdkafka_may_do(with_groups, issuer, roles, error):
    token, errors = member_of(issuer, *roles), []
    producer = confluent_kafka.Producer({
        "bootstrap.servers": with_groups.address(), "security.protocol": "SASL_SSL", "sasl.mechanism": "OAUTHBEARER",
        "ssl.ca.location": str(with_groups.folder / "ca.pem"), "oauth_cb": lambda _: (token, time.time() + 3600)})
    producer.produce("orders", b"one", on_delivery=lambda failed, _: errors.append(failed and failed.code()))
    assert producer.flush(TIMEOUT_SECONDS) == 0
    assert errors == [error]


def test_a_re_authentication_replaces_the_groups(with_groups, issuer):
    login = TokenLogin(with_groups.folder / "ca.pem", member_of(issuer, "writers"))
    with Connection(with_groups.port, login=login) as connection:
        assert metadata(connection, "orders") == [0]
        time.sleep(1.1)  # the shortest session
        login.token = member_of(issuer, "staff")
        login.authenticate(connection)
        assert metadata(connection, "orders") == [TOPIC_AUTHORIZATION_FAILED]


def test_the_audit_trail_has_the_groups_of_a_log_in(with_groups, issuer):
    def details():
        return [record["details"] for record in with_groups("audit", "-o", "json", "--user", "gina").json_lines]

    assert logs_in(with_groups, issuer.token(sub="gina", realm_access={"roles": ["writers"]}))
    assert wait_until(details, "the log-in is recorded") == [{"mechanism": "OAUTHBEARER", "group.0": "Group:writers"}]


def test_groups_reach_other_brokers_and_the_controller(issuer, tmp_path):
    others = [f"{number:059}" for number in range(198)]  # nearly the largest claim that is accepted
    with KeyServer(issuer) as server, started(tmp_path, {
            URL: server.url, "sasl.oauthbearer.groups.claim.name": "realm_access.roles",
            "single.endpoint": f"localhost:{free_port(2)}"}, brokers=2) as cluster:  # broker 0's address
        def connect(broker, *roles):
            login = TokenLogin(cluster.folder / "ca.pem", member_of(issuer, *others, *roles))
            return Connection(cluster.port + broker, login=login)

        with cluster.connect() as admin:
            create_on(admin, "orders", [1])
        cluster("acl", "allow", "Group:writers", "--operation", "all", "--topic", "*")
        with connect(0, "writers") as relayed:
            wait_until(lambda: end_offset(relayed, "orders") == (0, 0), "the leader knows the groups")
        for broker in (0, 1):  # one of them is not the controller
            with connect(broker, "writers") as connection:
                assert create_topics(connection, f"new-{broker}") == [0]


def test_a_token_with_too_many_groups_is_refused(with_groups, issuer):
    assert logs_in(with_groups, member_of(issuer, *map(str, range(200))))
    assert not logs_in(with_groups, member_of(issuer, *map(str, range(201))))

"""`cluster check` and `cluster bundle`."""

import json
import pathlib
import re
import stat

from tests.harness.command import OK, UNAVAILABLE
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.cluster_state import kill_until_fenced

CHECKS_OF_A_LOCAL_CLUSTER = {
    "health": "pass", "voters": "pass", "racks": "warn", "replication": "pass", "durability": "pass",
    "retention": "pass", "options": "pass", "clocks": "pass", "security": "fail", "backups": "fail",
    "upgrade": "pass"}


def results(cluster: Cluster) -> dict[str, str]:
    """Leaves out the limits, which depend on this machine."""
    checks = cluster.run("cluster", "check", "--skip", "limits", "-o", "json").json["checks"]
    return {check["check"]: check["result"] for check in checks}


def test_mistakes_are_named_with_their_remedy(three: Cluster) -> None:
    three.start()
    wait_until(lambda: results(three) == CHECKS_OF_A_LOCAL_CLUSTER, "only the gaps of a local cluster are left")
    three("cluster", "check", "--skip", "limits,security", "--skip", "backups", code=OK)
    three("topic", "create", "lonely", "-p", 1, "-r", 1)
    three("topic", "create", "cached", "-p", 1, "-c", "write.caching=true", "-c", "retention.ms=1000000")
    printed = three("cluster", "check", code=UNAVAILABLE).out
    for expected in ("topics with a single replica: lonely\n", "moldau topic alter TOPIC -r 3",
                     "if the power fails: cached\n", "the default of 7 days: lonely\n", "there are no quotas",
                     "brokers 0,1,2, PLAINTEXT: traffic is not encrypted", "Not checked: "):
        assert expected in printed
    assert "older release" not in printed


def test_nothing_passes_that_could_not_be_read(three: Cluster) -> None:
    three.start()
    three("topic", "create", "orders")
    three.local("kill", 1)
    three.local("kill", 2)
    wait_until(lambda: "no controller is active" in three.run("cluster", "status").err, "the quorum is lost")
    assert "pass" not in results(three).values()
    bundle = three("cluster", "bundle", "-").json
    assert bundle["topics_may_be_stale"] and "orders" in [topic["topic"] for topic in bundle["topics"]]
    three.local("kill", 0)
    assert set(results(three).values()) == {"fail", "unknown"}


def test_a_bundle_has_neither_secrets_nor_records(tmp_path: pathlib.Path) -> None:
    cluster = Cluster(tmp_path / "cluster", secure=True)
    try:
        cluster.start("--set=delegation.token.secret.key=SECRET-of-tokens",
                      "--set=sasl.oauthbearer.token.endpoint.url=https://ann:SECRET@localhost/token?key=SECRET")
        cluster("topic", "create", "orders", "-p", 2, "-c", "retention.ms=123456789")
        cluster.produce("orders", ["SECRET record"])
        file = tmp_path / "bundle.json"
        [missing] = cluster("cluster", "bundle", file, "-o", "json").json["missing"]
        assert "timeline" in missing and missing.endswith("has no TLS to protect the credentials")
        properties = (cluster.folder / "client.properties").read_text(encoding="utf-8")
    finally:
        cluster.close()
    [password] = re.findall('password="([^"]+)"', properties)
    text = file.read_text(encoding="utf-8")
    assert "SECRET" not in text and password not in text and "PRIVATE KEY" not in text
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    bundle = json.loads(text)
    [broker] = bundle["brokers"]
    assert broker["options"]["delegation.token.secret.key"] == "(hidden)"
    assert broker["options"]["moldau.version"] == bundle["version"]
    assert any(line.startswith("moldau_build_info") for line in broker["http"]["metrics"])
    [orders] = [topic for topic in bundle["topics"] if topic["topic"] == "orders"]
    assert orders["options"]["retention.ms"] == "123456789" and len(orders["partitions"]) == 2


def test_a_bundle_names_what_it_lacks(three: Cluster) -> None:
    three.start()
    kill_until_fenced(three, 2)
    result = three("cluster", "bundle", "-")
    assert "it lacks broker 2, options" in result.err
    assert [broker["http"] is None for broker in result.json["brokers"]] == [False, False, True]
    assert result.json["status"]["fenced"] == [2]


def test_a_topic_whose_options_are_denied_hides_no_other(tmp_path: pathlib.Path) -> None:
    cluster = Cluster(tmp_path / "cluster", secure=True)
    ann = {"MOLDAU_SASL_USERNAME": "ann", "MOLDAU_SASL_PASSWORD": "a secret"}
    try:
        cluster.start()
        for name in ("private", "public"):
            cluster("topic", "create", name, "-p", 1, "-c", "write.caching=true")
        cluster("user", "create", "ann", stdin="a secret\n")
        cluster("acl", "allow", "ann", "--operation", "describe", "--cluster")
        cluster("acl", "allow", "ann", "--operation", "describe", "--topic", "private")
        cluster("acl", "allow", "ann", "--operation", "all", "--topic", "public")
        result = cluster("cluster", "bundle", "-", env=ann)
        checked = cluster("cluster", "check", env=ann, code=UNAVAILABLE).out
    finally:
        cluster.close()
    topics = {topic["topic"]: topic for topic in result.json["topics"]}
    assert topics["public"]["options"]["write.caching"] == "true"
    assert topics["private"]["options"] is None and len(topics["private"]["partitions"]) == 1
    assert "it lacks topic private, options" in result.err
    assert re.search("topics whose options can't be read: (__moldau_audit, )?private\n", checked)
    assert "if the power fails: public\n" in checked

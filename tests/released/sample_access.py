"""Users, ACLs and quotas in a sample."""

from typing import Any

import confluent_kafka

from tests.harness.local import Cluster
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS

OPTIONS = ("--set=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
           "--set=super.users=User:ANONYMOUS")
USERS = {"ann": "SCRAM-SHA-256", "bob": "SCRAM-SHA-512"}
VISIBLE_TOPICS = {"ann": ["orders"], "bob": ["payments"]}


def password(user: str) -> str:
    return f"the-password-of-{user}"


def listed(cluster: Cluster) -> dict[str, Any]:
    return {kind: cluster(kind, "list", "-o", "json").json for kind in ("user", "acl", "quota")}


def write(cluster: Cluster) -> dict[str, Any]:
    for user, mechanism in USERS.items():
        cluster("user", "create", user, "--mechanism", mechanism, stdin=password(user) + "\n")
    cluster("acl", "allow", "ann", "--consumer", "--topic", "orders", "--group", "billing")
    cluster("acl", "allow", "bob", "--producer", "--topic", "p", "--resource-pattern-type", "prefixed")
    cluster("acl", "deny", "bob", "--operation", "all", "--topic", "prices")
    cluster("quota", "set", "--user", "ann", "consumer_byte_rate=1000000")
    return listed(cluster)


def check_logins(cluster: Cluster, options: tuple[str, ...]) -> None:
    """Restarts a single broker with a SASL listener, and checks that the passwords work and the ACLs apply."""
    clients = f"PLAINTEXT://127.0.0.1:{cluster.port},SASL_PLAINTEXT://127.0.0.1:{cluster.port + 1}"
    cluster.local("stop")
    protocols = "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"
    cluster.start(*options, f"--set=advertised.listeners={clients}",
                  f"--set=listener.security.protocol.map={protocols}",
                  f"--set=listeners={clients},CONTROLLER://127.0.0.1:{controller_port(cluster.port)}",
                  f"--set=sasl.enabled.mechanisms={','.join(USERS.values())}")
    for user, mechanism in USERS.items():
        client = confluent_kafka.Producer({
            "bootstrap.servers": f"127.0.0.1:{cluster.port + 1}", "security.protocol": "SASL_PLAINTEXT",
            "sasl.mechanism": mechanism, "sasl.username": user, "sasl.password": password(user)})
        assert sorted(client.list_topics(timeout=TIMEOUT_SECONDS).topics) == VISIBLE_TOPICS[user]

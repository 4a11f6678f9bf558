"""What brokers tell of their cluster, and waiting until they tell it."""

from tests.harness.command import OK
from tests.harness.waiting import wait_until

ALL = [0, 1, 2]


def health(cluster, to=0):
    """What `cluster status` tells, healthy or not; nothing if that broker can't be asked."""
    answer = cluster.run("cluster", "status", "-o", "json", "--timeout", 5, to=to)
    return answer.json if answer.out else None


def wait_until_healthy(cluster):
    for broker in ALL:
        wait_until(lambda b=broker: (health(cluster, b) or {}).get("healthy"),
                   f"broker {broker} sees a healthy cluster")


def leader(cluster, to=0):
    """The active controller and its epoch, as one broker knows them; nothing if it knows none."""
    answer = cluster.run("controller", "status", "-o", "json", "--timeout", 5, to=to)
    if answer.code != OK or answer.json["leader"] < 0:
        return None
    return answer.json["leader"], answer.json["epoch"]


def others(broker):
    return [b for b in ALL if b != broker]


def states(cluster, to=0):
    return {b["broker"]: b["state"] for b in cluster("broker", "list", "-o", "json", to=to).json}


def throttled(cluster, broker):
    """The throttling options that a broker tells of."""
    config = cluster("broker", "describe", broker, "-o", "json", to=broker).json["config"]
    return [name for name in config if "throttled" in name]


def wait_until_fenced(cluster, broker, to=0):
    """Waits until broker `to` reports it."""
    wait_until(lambda: states(cluster, to).get(broker) == "fenced", f"broker {broker} is fenced")


def kill_until_fenced(cluster, broker, to=0):
    cluster.local("kill", broker)
    wait_until_fenced(cluster, broker, to)

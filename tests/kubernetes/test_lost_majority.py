"""Two of three volumes are lost, and the runbook's commands recover the cluster from the third."""

import shlex

import pytest

from tests.cluster.docs.pages import steps_of
from tests.harness import command
from tests.harness.waiting import wait_until
from tests.kubernetes.clients import bootstrap
from tests.kubernetes.deployed import BASE, all_vote, deploy, kubectl, moldau, output, removed_in_the_end

VALUES = [str(number) for number in range(1000)]


@pytest.fixture(autouse=True)
def brokers():
    with removed_in_the_end():
        kubectl("apply", "-f", BASE / "namespace.yaml")
        deploy(BASE)
        yield


def client(*arguments, stdin=""):
    result = command.moldau(*arguments, "-b", bootstrap(), stdin=stdin)
    assert result.code == command.OK, result
    return result.out


def runbook():
    steps = steps_of("docs/runbooks/lost-majority.md")
    return [shlex.split(step.text.replace("\\\n", "").replace("…", str(BASE)), comments=True)
            for step in steps if step.text.startswith("kubectl")]


def test_the_survivor_restores_every_record():
    moldau("topic", "create", "orders", "--partitions", 6)
    client("produce", "orders", stdin="\n".join(VALUES))
    moldau("wait", "isr")

    kubectl("delete", "pvc", "data-moldau-1", "data-moldau-2", "--wait=false")
    kubectl("delete", "pod", "moldau-1", "moldau-2", "--now")
    wait_until(lambda: "The majority is lost" in moldau("cluster", "status", code=None), "the status says so")

    printed = "".join(output(*words) for words in runbook())
    assert "node 0 is now the only voter" in printed
    wait_until(all_vote, "all vote again")
    client("produce", "orders", stdin="1000")
    assert sorted(client("consume", "orders", "--exit").split(), key=int) == [*VALUES, "1000"]

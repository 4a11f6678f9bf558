"""docs/runbooks/lost-majority.md, with the mistakes that an operator may make."""

import pathlib
import shutil
from collections.abc import Iterator

import pytest

from tests.harness.command import ERROR, OK, CommandResult, moldau
from tests.harness.local import KEEP_DELETED_TOPICS, Cluster
from tests.harness.nodes import ALL, Moldau, healthy
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

OLD = [f"old-{i}" for i in range(30)]
NEW = [f"new-{i}" for i in range(30)]


class Site(Moldau):
    def run(self, *arguments: object, stdin: str = "") -> CommandResult:
        return moldau(*arguments, "-b", ",".join(map(self.address, sorted(self.processes))), stdin=stdin)

    def must(self, *arguments: object, stdin: str = "") -> CommandResult:
        result = self.run(*arguments, stdin=stdin)
        assert result.code == OK, result
        return result

    def offline(self, verb: str, node: int, *flags: str, code: int = OK) -> CommandResult:
        result = moldau("controller", verb, "--config", self.properties(node), "-o", "json", *flags)
        assert result.code == code, result
        return result

    def serve(self, *nodes: int) -> None:
        starts = {node: self.log(node).count("ready: ") for node in nodes}
        self.start(*nodes)
        for node in nodes:
            self.wait_for_log(node, "ready: ", starts[node] + 1)

    def expect_exit(self, node: int, cause: str) -> None:
        assert self.processes[node].wait(TIMEOUT_SECONDS) == ERROR
        del self.processes[node]
        assert cause in self.log(node)

    def lose(self, *nodes: int) -> None:
        for node in nodes:
            shutil.rmtree(self.home(node) / "data")

    def write(self, topic: str, values: list[str], replicas: int = 3) -> None:
        self.must("topic", "create", topic, "-p", 1, "-r", replicas, "--if-not-exists")
        self.must("produce", topic, stdin="\n".join(values) + "\n")

    def read(self, topic: str) -> list[str]:
        return self.must("consume", topic, "-e").out.splitlines()

    def wait_for_voters(self, *nodes: int) -> None:
        def voters() -> set[int]:
            members = self.must("controller", "status", "-o", "json").json["members"]
            return {member["node"] for member in members if member["role"] != "observer"}

        wait_until(lambda: voters() == set(nodes), f"the voters are {nodes}")

    def assign_roles(self, roles: dict[int, str]) -> None:
        voters = ",".join(f"{node}@{self.controller_address(node)}" for node in ALL if "controller" in roles[node])
        for node, role in roles.items():
            self.add_properties(node, f"process.roles={role}\ncontroller.quorum.voters={voters}\n")
            if role == "controller":
                listener = f"CONTROLLER://{self.controller_address(node)}"
                self.add_properties(node, f"listeners={listener}\nadvertised.listeners={listener}\n")


@pytest.fixture
def unstarted(tmp_path: pathlib.Path) -> Iterator[Site]:
    with Site(BINARY, tmp_path / "site", free_port(3)) as nodes:
        nodes.make(f"{KEEP_DELETED_TOPICS}\n")
        yield nodes


@pytest.fixture
def site(unstarted: Site) -> Site:
    unstarted.start()
    healthy(unstarted)
    unstarted.write("t", OLD)
    return unstarted


@pytest.fixture
def stale(site: Site) -> Site:
    """Recovered from node 0, which has missed records and a topic. Nodes 1 and 2 are down with their disks."""
    site.stop_one(0)
    site.write("t", NEW)
    site.write("late", NEW, replicas=2)
    site.end()
    site.offline("recover", 0)
    return site


def test_two_of_three_disks_are_lost(site: Site) -> None:
    site.write("gone", OLD)
    site.must("topic", "delete", "gone")
    site.kill(1)
    site.kill(2)
    site.lose(1, 2)
    assert "holds no metadata" in site.offline("recover", 1, code=ERROR).err
    site.start(1, 2)
    site.wait_for_log(0, "The majority is lost")
    (advice,) = site.run("cluster", "status", "-o", "json").json["what_to_do"]
    assert "empty disks (1, 2)" in advice and "moldau controller recover" in advice
    assert "is running" in site.offline("recover", 0, code=ERROR).err
    site.kill(0)

    plan = site.offline("recover", 0, "--dry-run").json
    assert [peer["metadata"] for peer in plan["peers"]] == ["empty", "empty"]
    assert (plan["partitions_in_sync"], plan["recovered"]) == (1, False)
    assert any("no longer be undeleted" in warning and "gone (" in warning for warning in plan["warnings"])
    assert site.offline("recover", 0).json == {**plan, "recovered": True}
    assert "the majority is not lost" in site.offline("recover", 0, code=ERROR).err
    site.serve(0)
    site.wait_for_voters(*ALL)
    site.must("wait", "isr")
    site.stop_one(0)
    site.write("t", NEW)
    assert site.read("t") == OLD + NEW


def test_one_survivor_serves_after_a_forced_election(site: Site) -> None:
    site.end()
    site.offline("recover", 2)
    site.serve(2)
    site.must("partition", "elect", "t", "--unclean")
    site.must("topic", "alter", "t", "--set", "min.insync.replicas=1")
    site.write("t", NEW, replicas=1)
    assert site.read("t") == OLD + NEW


def test_old_voters_that_are_ahead_form_no_cluster_and_lose_no_records(stale: Site) -> None:
    stale.serve(0)
    for _ in range(2):  # the second time, node 0 is not there to warn them
        stale.start(1, 2)
        for node in (1, 2):
            stale.expect_exit(node, "may lack metadata that this node has")
        stale.end()
    for node in (1, 2):
        stale.offline("rejoin", node)
    stale.start(1, 2)
    stale.wait_for_log(1, "waiting for the quorum that was recovered from node 0")
    stale.start(0)
    healthy(stale)
    stale.wait_for_voters(*ALL)
    stale.must("wait", "isr")
    assert stale.read("t") == OLD + NEW
    (orphan,) = stale.home(1).glob("data/*.orphaned-*/*.log")
    assert NEW[-1].encode() in orphan.read_bytes()


def test_a_recovery_is_repeated_from_a_node_that_is_ahead(stale: Site) -> None:
    stale.serve(0)
    stale.start(1)
    stale.expect_exit(1, "may lack metadata")
    assert "has an active controller" in stale.offline("recover", 1, code=ERROR).err
    stale.end()
    stale.offline("recover", 1)
    stale.lose(2)
    stale.serve(1, 2)
    stale.start(0)
    stale.expect_exit(0, "recovered from node 1")
    stale.offline("rejoin", 0)
    stale.serve(0)
    stale.must("wait", "isr")
    assert (stale.read("t"), stale.read("late")) == (OLD + NEW, NEW)


def test_an_old_majority_that_runs_stops_on_contact(stale: Site) -> None:
    stale.serve(1, 2)
    stale.start(0)
    for node in (1, 2):
        stale.expect_exit(node, "quorum replaced")


def test_a_second_recovered_node_does_not_start(site: Site) -> None:
    site.end()
    for node in (0, 1):
        site.offline("recover", node)
    site.serve(1)
    site.start(0)
    site.expect_exit(0, "recovered from node 1")
    site.check()


def test_a_sole_dedicated_controller_is_lost(unstarted: Site) -> None:
    site = unstarted
    site.assign_roles({0: "broker", 1: "broker", 2: "controller"})
    site.serve(*ALL)
    site.write("t", OLD, replicas=2)
    site.stop_one(1)
    site.write("late", NEW, replicas=1)
    site.kill(2)
    site.lose(2)
    wait_until(lambda: "node 0 has newer metadata" in site.offline("recover", 1, code=ERROR).err, "node 0 is named")
    site.kill(0)
    assert "not a controller" in site.offline("recover", 0, code=ERROR).err

    site.assign_roles({0: "broker,controller", 1: "broker", 2: "controller"})
    site.offline("recover", 0)
    site.serve(0)
    site.serve(1, 2)
    site.wait_for_voters(0, 2)
    site.must("controller", "remove", 0)
    site.wait_for_voters(2)
    site.must("wait", "isr")
    assert (site.read("t"), site.read("late")) == (OLD, NEW)


def lose_the_sole_controller(site: Site) -> None:
    site.assign_roles({0: "broker,controller", 1: "broker", 2: "broker"})
    site.serve(*ALL)
    site.write("t", OLD)
    site.kill(0)
    site.lose(0)


def test_a_blank_controller_creates_no_cluster_while_brokers_call(unstarted: Site) -> None:
    site = unstarted
    lose_the_sole_controller(site)
    site.start(0)
    site.wait_for_log(0, "nodes of an existing cluster are calling")
    assert site.log(0).count("bootstrapping cluster") == 1
    site.kill(1)
    site.kill(2)
    site.wait_for_log(0, "bootstrapping cluster", 2)


def test_a_new_cluster_is_degraded_once_the_brokers_of_the_old_one_call(unstarted: Site) -> None:
    site = unstarted
    lose_the_sole_controller(site)
    site.pause(1)
    site.pause(2)
    site.serve(0)
    site.resume(1)

    def causes() -> list[str]:
        status = moldau("cluster", "status", "-o", "json", "-b", site.address(0))
        return [node["cause"] for node in status.json["degraded_nodes"]]

    wait_until(lambda: causes() == ["replaced_cluster"], "the status names the old cluster")
    site.kill(1)
    wait_until(lambda: not causes(), "the calls have ended")


def test_a_node_that_was_once_started_alone_is_not_healthy(unstarted: Site) -> None:
    site = unstarted
    site.serve(*ALL)
    site.wait_for_voters(*ALL)
    site.kill(1)
    site.lose(1)
    configuration = site.properties(1).read_text(encoding="utf-8")
    site.add_properties(1, "controller.quorum.voters=\n")
    site.serve(1)
    site.kill(1)
    site.properties(1).write_text(configuration, encoding="utf-8")
    site.serve(1)

    def causes() -> list[str]:
        status = moldau("cluster", "status", "-o", "json", "-b", site.address(1))
        return [node["cause"] for node in status.json["degraded_nodes"]]

    wait_until(lambda: causes() == ["foreign_node"], "the status names the other cluster")


def test_a_configured_controller_without_a_vote_is_named(unstarted: Site) -> None:
    site = unstarted
    site.assign_roles({0: "broker,controller", 1: "broker", 2: "broker"})
    site.serve(0)
    site.assign_roles({0: "broker,controller", 1: "broker,controller", 2: "broker"})
    site.serve(1, 2)

    def warnings() -> list[str]:
        return list(site.must("cluster", "status", "-o", "json").json["config_warnings"])

    wait_until(lambda: len(warnings()) == 1 and "moldau controller add 1" in warnings()[0], "node 1 is named")
    site.must("controller", "add", 1)
    assert warnings() == []


@pytest.mark.parametrize("three", [True], ids=["secure"], indirect=True)
def test_the_command_reaches_its_peers_over_tls(three: Cluster) -> None:
    three.start()
    options = pathlib.Path(f"/proc/{three.broker(2)['pid']}/cmdline").read_text().split("\0")[2:-1]
    three.local("kill", 2)
    assert "no controller.quorum.voters" in moldau("controller", "recover", *options[:2]).err
    result = moldau("controller", "recover", *options)
    assert result.code == ERROR and "Start this node instead" in result.err, result

"""Who of three controllers leads: it is handed over, and controllers leave and come back."""

import os
import signal

from tests.harness.command import ERROR, TIMEOUT, USAGE
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL, leader, others, wait_until_healthy


def test_controllers_leave_and_come_back(three):
    three.start()
    leaving = others(leader(three)[0])[0]
    assert three("controller", "remove", leaving).out == f"removed controller {leaving}\n"

    def role():
        members = three("controller", "status", "-o", "json").json["members"]
        return {m["node"]: m["role"] for m in members}.get(leaving)
    wait_until(lambda: role() == "observer", "it follows only")
    assert "no controller" in three("controller", "remove", leaving, code=ERROR).err
    three("topic", "create", "meanwhile")
    assert three("controller", "add", leaving).out == f"added controller {leaving}\n"
    wait_until(lambda: role() == "voter", "it votes again")
    assert "already" in three("controller", "add", leaving, code=ERROR).err
    assert "does not follow" in three("controller", "add", 7, code=ERROR).err


def test_leadership_of_the_controllers_is_handed_over_and_back(three):
    three.start()
    first, epoch = leader(three)
    already = three("controller", "transfer", first)
    assert already.out == f"controller {first} leads already (epoch {epoch})\n"
    for to in (others(first)[0], first):
        done = three("controller", "transfer", to, "-o", "json", to=others(to)[1]).json
        assert done["leader"] == to and done["transferred"] and done["epoch"] > epoch
        epoch = done["epoch"]
        for broker in ALL:
            wait_until(lambda b=broker, t=to, e=epoch: leader(three, b) == (t, e),
                       f"broker {broker} knows")
        three("topic", "create", f"under-{to}", to=others(to)[0])
    to = others(first)[1]
    assert three("controller", "transfer", to).out == f"controller {to} leads (epoch {epoch + 1})\n"


def test_a_topic_is_created_although_the_active_controller_has_just_frozen(three):
    three.start()
    frozen, _ = leader(three)
    three.local("pause", frozen, "--machine")
    try:
        three("topic", "create", "meanwhile", "--replication-factor", 1, "--timeout", 20, to=others(frozen)[0])
    finally:
        three.local("resume", frozen)


def test_leadership_of_the_controllers_goes_to_controllers_that_keep_up(three):
    three.start()
    first, _ = leader(three)
    one, other = others(first)
    unknown = three("controller", "transfer", 7, code=ERROR)
    assert "node 7 is no controller" in unknown.err and "controller status" in unknown.err
    assert "'-1' is not a whole number" in three("controller", "transfer", -1, code=USAGE).err
    three.local("kill", one)
    lagging = wait_until(lambda: (a := three.run("controller", "transfer", one, "--timeout", 5,
                                                 to=first)).code == ERROR and a, "it lags")
    assert f"controller {first} does not hand over to node {one}" in lagging.err
    assert "lags too far behind" in lagging.err
    assert leader(three, first)[0] == first
    three.local("start", one)
    wait_until_healthy(three)
    three("controller", "remove", other, to=first)
    assert f"node {other} is no controller" in three("controller", "transfer", other,
                                                     to=first, code=ERROR).err


def test_leadership_is_not_handed_over_without_a_majority(three):
    three.start()
    first, _ = leader(three)
    one, other = others(first)
    three.local("kill", first)
    three.local("kill", one)
    late = three("controller", "transfer", other, "--timeout", 3, to=other, code=TIMEOUT)
    assert "no controller leads" in late.err or f"{three.address(other)} does not answer" in late.err


def test_a_controller_that_stops_hands_over(three):
    three.start()
    for _ in range(3):
        first, epoch = leader(three)
        os.kill(three.broker(first)["pid"], signal.SIGTERM)
        wait_until(lambda f=first: three.broker(f)["state"] == "stopped", "it stops")
        asked = others(first)[0]
        three("topic", "create", f"after-{first}-{epoch}", to=asked)
        now, later = leader(three, asked)
        assert now != first and later > epoch
        logs = "".join(p.read_text(encoding="utf-8")
                       for p in three.folder.glob(f"broker-{first}/*.log"))
        assert f"controlled shutdown: transferring to controller {now}" in logs
        three.local("start", first)
        wait_until_healthy(three)

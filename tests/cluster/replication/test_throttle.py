"""Moves of partitions under Kafka's throttles."""

import os
import time

from tests.harness.command import TIMEOUT
from tests.harness.waiting import wait_until
from tests.support.cluster_state import kill_until_fenced, states, throttled


def replicas(cluster, topic):
    return cluster("topic", "describe", topic, "-o", "json").json[0]["partitions"][0]["replicas"]


def test_a_throttle_holds_moves_back_and_no_produce(three):
    three.start()
    three("topic", "create", "large", "-p", 1, "-r", 2)
    values = [os.urandom(5_000).hex() for _ in range(600)]
    three("produce", "large", stdin="".join(v + "\n" for v in values))
    at = replicas(three, "large")
    other = ({0, 1, 2} - set(at)).pop()
    begun = time.monotonic()
    three("partition", "move", "large:0", "--to", f"{at[0]},{other}", "--throttle", 1_000_000,
          "--within", 60)
    # Three megabytes at the least, of which one goes at once.
    assert time.monotonic() - begun > 1.5
    assert set(replicas(three, "large")) == {at[0], other}
    # The one move that is held back for as long as anybody cares to wait.
    three("partition", "move", "large:0", "--to", f"{other},{at[1]}", "--throttle", 1, "--within",
          1, code=TIMEOUT)
    three("produce", "large", stdin="more\n")
    assert len(three("partition", "status", "-o", "json").json) == 1
    three("partition", "cancel", "--all")
    assert "is off" in three("partition", "status", "--clear-throttle").out
    three("partition", "move", "large:0", "--to", f"{other},{at[1]}", "--within", 60)
    assert three.consume("large") == [*values, "more"]


def test_the_throttle_of_a_move_is_off_on_a_broker_that_was_down(three):
    three.start()
    three("topic", "create", "pairs", "-r", 2)
    down, other = replicas(three, "pairs")
    kill_until_fenced(three, down, to=other)
    # Another order of the same replicas needs no data.
    three("partition", "move", "pairs:0", "--to", f"{other},{down}", "--throttle", 1_000_000,
          "--within", 20, to=other)
    three.local("restart", down)
    wait_until(lambda: states(three, to=other).get(down) == "active", "it is back")
    assert not throttled(three, down)

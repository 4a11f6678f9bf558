"""The events: which roles take part in each, and what happens to the cluster."""

import time
from collections.abc import Callable, Iterable
from typing import NamedTuple

from tests.twin.applications import FEEDER
from tests.twin.cells import AFFECTED, BULK, CONSUMERS, HEALTHY, NEW_CONSUMERS, PRODUCERS, Cell
from tests.twin.clusters import CONTROLLER, VICTIM
from tests.twin.libraries import LIBRARIES
from tests.twin.trial import Trial

DEFAULT_ROLES = (*PRODUCERS, *CONSUMERS)
LATE_ROLES = (*NEW_CONSUMERS, BULK)
QUOTA_BYTES_PER_SECOND = 20_000
SLOW_LINK = "2mbps"  # tc's notation for megabytes per second
COMPACTED = {"cleanup.policy": "compact", "segment.ms": "1000", "min.cleanable.dirty.ratio": "0.01"}


def begin(trial: Trial, description: str) -> None:
    trial.create_topics(AFFECTED)
    trial.create_topics(HEALTHY)
    trial.start_applications(LATE_ROLES)
    trial.report(description)


def start_victim(trial: Trial) -> None:
    trial.cluster.start(VICTIM)
    trial.cluster.wait_for_broker(VICTIM)


def killed(trial: Trial) -> None:
    begin(trial, f"killing broker {VICTIM}")
    trial.cluster.kill(VICTIM)
    trial.hold()
    start_victim(trial)


def frozen(trial: Trial) -> None:
    freeze(trial, trial.cluster.pause)


def frozen_process(trial: Trial) -> None:
    freeze(trial, trial.cluster.pause_process)


def freeze(trial: Trial, pause: Callable[[int], None]) -> None:
    begin(trial, f"freezing broker {VICTIM}")
    pause(VICTIM)
    trial.hold()
    if trial.pace.waits_for_bystanders:
        trial.expect_progress()
    trial.cluster.resume(VICTIM)


def cut_off(trial: Trial) -> None:
    begin(trial, f"cutting broker {VICTIM} off from the other nodes")
    trial.cluster.network.isolate(VICTIM)
    try:
        trial.hold()
    finally:
        trial.cluster.network.heal()
    trial.cluster.wait_for_broker(VICTIM)


def restarted(trial: Trial) -> None:
    begin(trial, f"restarting broker {VICTIM}")
    trial.cluster.stop_one(VICTIM)
    start_victim(trial)


def no_controller(trial: Trial) -> None:
    begin(trial, "killing the controller")
    trial.cluster.kill(CONTROLLER)
    trial.hold(2 / 3)  # the brokers' sessions expire
    trial.start_roles(NEW_CONSUMERS)
    trial.expect_progress()
    trial.cluster.start(CONTROLLER)


def compacted(trial: Trial) -> None:
    """The log has gaps at the ends of segments, and on both sides of a change of leader."""
    topic, = trial.topics(AFFECTED)
    trial.create_topics(AFFECTED, COMPACTED)
    overwritten = trial.write(topic, ["first", "hot", "hot"])[1:]
    trial.cluster.stop_one(VICTIM)
    start_victim(trial)
    overwritten += trial.write(topic, ["hot", "hot", "second"])[:2]
    trial.start_applications(LATE_ROLES)
    trial.cluster.wait_until(lambda: set(overwritten).isdisjoint(trial.read_logs()[topic, FEEDER]),
                             f"{topic} is compacted")
    trial.report("reading the compacted topic")
    trial.start_roles(NEW_CONSUMERS)


def recreated(trial: Trial) -> None:
    # The new log must stay shorter than the old one, however long the cluster took to start.
    trial.create_topics(AFFECTED)
    trial.write(f"{AFFECTED}-feed", ["old"] * 60)
    begin(trial, "deleting topics, and creating them again")
    trial.cluster.delete_topics(trial.topics(AFFECTED))
    trial.hold(1 / 5)
    trial.create_topics(AFFECTED)
    trial.times.recreated = time.monotonic()


def quota(trial: Trial) -> None:
    trial.cluster.limit_producers(QUOTA_BYTES_PER_SECOND)
    begin(trial, "exceeding the quota")
    trial.start_roles([BULK])
    trial.hold()


def slow_followers(trial: Trial) -> None:
    begin(trial, f"slowing the links from broker {VICTIM} to its followers")
    trial.cluster.network.throttle(VICTIM, SLOW_LINK)
    try:
        trial.start_roles([BULK])
        trial.hold()
    finally:
        trial.cluster.network.unthrottle(VICTIM)


class Event(NamedTuple):
    run: Callable[[Trial], None]
    affected: tuple[str, ...] = DEFAULT_ROLES
    healthy: tuple[str, ...] = DEFAULT_ROLES
    needs_network: bool = False

    def rows(self) -> list[tuple[str, str]]:
        """The (traffic, role) pairs."""
        return [*((AFFECTED, role) for role in self.affected), *((HEALTHY, role) for role in self.healthy)]


EVENTS = {
    "killed": Event(killed),
    "frozen": Event(frozen),
    "frozen-process": Event(frozen_process),
    "cut-off": Event(cut_off, needs_network=True),
    "restarted": Event(restarted),
    "no-controller": Event(no_controller, affected=(), healthy=(*DEFAULT_ROLES, *NEW_CONSUMERS)),
    "compacted": Event(compacted, affected=(*CONSUMERS, *NEW_CONSUMERS), healthy=()),
    "recreated": Event(recreated),
    "quota": Event(quota, affected=(BULK,)),
    "slow-followers": Event(slow_followers, affected=(*DEFAULT_ROLES, BULK), needs_network=True),
}

# The events of ./dev test: traffic for which no count depends on the timing of the event or on the machine's speed.
# Roles with a coordinator do not qualify while one of its followers is frozen, nor do new groups: kafka-python
# sometimes joins twice, when a metadata response arrives during its first join.
WITHOUT_COORDINATOR = tuple(role for role in DEFAULT_ROLES if not role.endswith(("transactional", "group")))
SHORT_EVENTS = {
    "frozen": Event(frozen, affected=(), healthy=WITHOUT_COORDINATOR),
    "no-controller": Event(no_controller, affected=(), healthy=("acks=all", "new-consumer")),
    "compacted": Event(compacted, affected=("new-consumer",), healthy=()),
}


def cells_of(name: str, event: Event, clients: Iterable[str]) -> list[Cell]:
    return [Cell(name, client, traffic, role) for client in clients for traffic, role in event.rows()
            if role not in LIBRARIES[client].lacks]

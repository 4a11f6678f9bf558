"""Compares like with like: both systems acknowledge from memory, or both sync first."""

import functools

from bench.common.report import KAFKA, MOLDAU
from bench.suite import events
from bench.suite.cluster import Cluster
from bench.suite.samples import DURABILITIES, END_TO_END_RATE
from bench.suite.session import Session, warm_up_limits

TOPIC_CONFIGS = {(MOLDAU, "cached"): ("write.caching", "true"), (MOLDAU, "synced"): ("write.caching", "false"),
                 (KAFKA, "cached"): ("flush.messages", 2**63 - 1), (KAFKA, "synced"): ("flush.messages", 1)}
DEFAULT_DURABILITY = {MOLDAU: "synced", KAFKA: "cached"}


def set_durability(cluster: Cluster, durability: str) -> None:
    cluster.set_topic_config(*TOPIC_CONFIGS[cluster.name, durability])


def measure_durability(session: Session) -> None:
    clusters = session.running_clusters()
    warm_up_load = functools.partial(session.java.end_to_end, events.WARM_UP_RATE)
    load = functools.partial(session.java.end_to_end, END_TO_END_RATE)
    try:
        for cluster in clusters:
            session.warm_up(cluster, "end to end", warm_up_load, warm_up_limits(cluster, events.NEW_CLIENT_WARM_UP))
        for durability in DURABILITIES:
            for cluster in clusters:
                set_durability(cluster, durability)
                for rate in events.REHEARSAL_RATES:
                    session.measure(cluster, events.events(session, "java", rate))
            for round_, cluster in session.turns(clusters):
                with session.attempt(f"{cluster.name}, {durability}, round {round_ + 1}"):
                    session.record(cluster.name, f"{durability} end to end", session.measure(cluster, load),
                                   round=round_, rate=END_TO_END_RATE)
                    events.climb(session, cluster, "java", round_, durability, events.RATES[1:])
    finally:
        for cluster in clusters:
            set_durability(cluster, DEFAULT_DURABILITY[cluster.name])

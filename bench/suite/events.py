"""Measures small keyed events: latency against offered load, and with thousands of partitions."""

import functools
import statistics
import time
from collections.abc import Sequence

from bench.common.report import KAFKA
from bench.common.results import progress
from bench.suite import rules
from bench.suite.cluster import PARTITIONS, Cluster
from bench.suite.generators import Figures, Load
from bench.suite.samples import CLIENTS, MANY_PARTITIONS, TABLE_RATES, select
from bench.suite.session import NEW_JVM_WARM_UP, Session, WarmUp, warm_up_limits
from bench.suite.time_limit import finishes_within, seconds_left
from tests.harness.nodes import healthy, others
from tests.support.kills import taken_over

RATES = (*TABLE_RATES, 10_000, 20_000, 30_000, 45_000, 65_000, 100_000, 150_000, 220_000)
WARM_UP_RATE = 1000  # a cold JVM sustains it with 12 partitions
MANY_PARTITIONS_WARM_UP_RATE = 200
NEW_CLIENT_WARM_UP = WarmUp(30, 70)
MANY_PARTITIONS_WARM_UP, FULL_RATE_WARM_UP = WarmUp(70, 80), WarmUp(14, 45)
REHEARSAL_RATES = (20_000, 30_000, 30_000)  # make the JVMs touch all of their heap, which is slow the first time
MAX_REWARM_STEPS, MAX_REWARM_CPU_RATIO = 4, 1.15
MAX_CREATION_SECONDS, MAX_RESTART_SECONDS = 150, 75
MAX_STEP_SECONDS = 25  # if the producer cannot even connect
MAX_REPEATED_RESTART_SECONDS = 15  # a slower restart is measured once
# A section reserves time for the measurements after a warm-up, and to report a wait that did not end.
MEASUREMENT_RESERVE_SECONDS, REPORT_RESERVE_SECONDS = 100, 3


def events(session: Session, client: str, rate: int) -> Load:
    return functools.partial((session.java if client == "java" else session.native).events, rate)


def rewarm(session: Session, cluster: Cluster, client: str, warm: Figures) -> None:
    """An overload makes a JVM recompile. Waits until its CPU use is back where the warm-up ended."""
    for _ in range(MAX_REWARM_STEPS if cluster.name == KAFKA else 0):
        cores = session.measure(cluster, events(session, client, WARM_UP_RATE))["cores"]
        progress(f"{cluster.name}, {client}: {cores:.2f} cores, {warm['cores']:.2f} when warm")
        if cores <= MAX_REWARM_CPU_RATIO * warm["cores"]:
            return


def climb(session: Session, cluster: Cluster, client: str, round_: int, load: str = "",
          rates: Sequence[int] = RATES) -> None:
    """Raises the rate until the system no longer keeps up. `load` names the samples; by default the client does."""
    steps, load = [], load or client
    for rate in session.options.rate or rates:
        figures = session.measure(cluster, events(session, client, rate))
        steps.append(session.record(cluster.name, load, figures, round=round_, rate=rate))
        if rate >= TABLE_RATES[-1] and not rules.keeps_up(figures):
            break
    session.record(cluster.name, f"{load} limit", {"highest_rate": rules.highest_rate(steps)}, round=round_)


def measure_events(session: Session) -> None:
    """Also measures the baseline of the section `partitions`, to spare that another warm-up."""
    clusters = session.running_clusters()
    for client in session.options.client or CLIENTS:
        load = events(session, client, WARM_UP_RATE)
        warm = {cluster: session.warm_up(cluster, client, load, warm_up_limits(cluster, NEW_CLIENT_WARM_UP))
                for cluster in clusters}
        if client == "java" and KAFKA in session.clusters:
            for rate in REHEARSAL_RATES:
                session.measure(session.clusters[KAFKA], events(session, client, rate))
        for round_, cluster in session.turns(clusters):
            with session.attempt(f"{cluster.name}, {client}, round {round_ + 1}"):
                rewarm(session, cluster, client, warm[cluster])
                climb(session, cluster, client, round_)
        if client == "java" and "partitions" in session.options.only:
            for cluster in clusters:
                with session.attempt(f"{cluster.name}, half its highest rate"):
                    rewarm(session, cluster, client, warm[cluster])
                    measure_rounds(session, cluster, PARTITIONS)


def partition_rate(session: Session, system: str) -> int:
    """Half the system's highest rate, if this run has measured one."""
    limits = [sample["highest_rate"] for sample in select(session.result, system, "java limit")]
    if not limits:
        return int((session.options.rate or TABLE_RATES)[-1])
    return int(max(statistics.median(limits), WARM_UP_RATE) / 2)


def measure_rounds(session: Session, cluster: Cluster, partitions: int) -> None:
    rate = partition_rate(session, cluster.name)
    for round_ in range(session.options.rounds):
        figures = session.measure(cluster, events(session, "java", rate))
        session.record(cluster.name, "partitions", figures, round=round_, partitions=partitions, rate=rate)
        if seconds_left() < MAX_STEP_SECONDS:
            return
    session.settle()


def measure_restarts(session: Session, cluster: Cluster) -> None:
    """Kills a broker, and once its partitions have new leaders, times its return to service."""
    nodes = cluster.nodes

    def kill() -> None:
        cluster.wait_until_in_sync()
        taken_over(nodes, others(healthy(nodes))[0], list(cluster.topics), nodes.kill)

    for round_ in range(session.options.rounds):
        if not finishes_within(min(MAX_RESTART_SECONDS, seconds_left() - REPORT_RESERVE_SECONDS), kill):
            if round_ == 0:
                session.record(cluster.name, "restart", {"missing": "not settled at the time limit"})
            return
        limit, begin = min(MAX_RESTART_SECONDS, seconds_left() - REPORT_RESERVE_SECONDS), time.monotonic()
        nodes.start(*set(nodes.ids) - nodes.processes.keys())
        is_back = finishes_within(limit, lambda: healthy(nodes))
        seconds = time.monotonic() - begin
        figures: Figures = {"seconds": seconds} if is_back else {"missing": f"over {seconds:.0f} s"}
        session.record(cluster.name, "restart", figures)
        if not is_back or seconds > MAX_REPEATED_RESTART_SECONDS:
            return


def shortened(limits: WarmUp) -> WarmUp:
    return WarmUp(*(min(seconds, seconds_left() - MEASUREMENT_RESERVE_SECONDS) for seconds in limits))


def measure_fresh_cluster(session: Session, cluster: Cluster, partitions: int) -> None:
    """Kafka starts with a light load, because an overloaded JVM never gets warm."""
    rate, label = partition_rate(session, cluster.name), f"{partitions:,} partitions"
    session.start(cluster)
    limit = min(MAX_CREATION_SECONDS, seconds_left() - 3 * MAX_STEP_SECONDS)
    if limit < MAX_STEP_SECONDS:
        raise RuntimeError("the section has no time left")
    if not finishes_within(limit, lambda: cluster.create_topics(partitions)):
        missing = {"missing": f"new topics not in sync after {limit:.0f} s"}
        session.record(cluster.name, "partitions", missing, partitions=partitions, rate=rate)
        if partitions == MANY_PARTITIONS[-1]:
            session.record(cluster.name, "restart", missing)
        return
    if cluster.name == KAFKA:
        light_rate, limits = ((WARM_UP_RATE, NEW_JVM_WARM_UP) if partitions == PARTITIONS else
                              (MANY_PARTITIONS_WARM_UP_RATE, MANY_PARTITIONS_WARM_UP))
        session.warm_up(cluster, label, events(session, "java", light_rate), shortened(limits))
    session.warm_up(cluster, label, events(session, "java", rate), shortened(FULL_RATE_WARM_UP))
    measure_rounds(session, cluster, partitions)
    if partitions == MANY_PARTITIONS[-1]:
        measure_restarts(session, cluster)


def measure_partitions(session: Session) -> None:
    """One cluster at a time, because thousands of idle partitions would take CPU from the other system."""
    for cluster in session.clusters.values():
        has_baseline = select(session.result, cluster.name, "partitions")
        for partitions in MANY_PARTITIONS if has_baseline else (PARTITIONS, *MANY_PARTITIONS):
            session.stop_clusters()
            with session.attempt(f"{cluster.name}, {partitions:,} partitions"):
                measure_fresh_cluster(session, cluster, partitions)

"""Runs applications of ./dev twin beside a program. Their leader and coordinator is a broker that no fault hits."""

import contextlib
from collections.abc import Iterator

from tests.programs import session
from tests.twin.cells import CONSUMERS, COUNTS, HEALTHY, PRODUCERS
from tests.twin.clusters import VICTIM, Cluster
from tests.twin.events import Event, cells_of
from tests.twin.libraries import LIBRARIES
from tests.twin.trial import Pace, Trial

CLIENTS = ("kafka-go", "sarama", "kafkajs")
PACE = Pace(fault_seconds=0, hung_seconds=60, waits_for_bystanders=False)


@contextlib.contextmanager
def beside(program: session.Session) -> Iterator[None]:
    """Confines the program's faults to one broker. Raises session.CheckFailed if they affect an application."""
    program.victims = (VICTIM,)
    cells = cells_of("beside", Event(lambda _: None, affected=(), healthy=(*PRODUCERS, *CONSUMERS)), CLIENTS)
    commands = {name: LIBRARIES[name].install() for name in CLIENTS}
    # Never started: it only sends requests to the ports of the program's brokers.
    cluster = Cluster(program.nodes.folder, program.nodes.first_port)
    trial = Trial(cluster, cells, commands, PACE, program.folder, program.report)
    try:
        trial.create_topics(HEALTHY)
        trial.start_applications(later=())
        yield
        results = trial.finish()
    finally:
        trial.stop_applications()
    for client in CLIENTS:
        pause, role = max((seen.pause, cell.role) for cell, seen in results.items() if cell.client == client)
        program.report(f"{client}: longest pause {pause} s ({role})")
    affected_cells = [f"{cell.client} {cell.role}: {seen}" for cell, seen in results.items()
                      if seen.state != "running" or any(getattr(seen, count) for count in COUNTS)]
    if affected_cells:
        raise session.CheckFailed(
            "\n".join(["applications of a healthy broker have noticed the faults:", *affected_cells]))
    program.report(f"{len(results)} applications of a healthy broker saw no error, loss, duplicate or rebalance")

#!/usr/bin/env python3
"""./dev program transactions: four Kafka clients process orders, exactly once, while brokers are killed.

    transactions.py --minutes 10        exit code 0: each order has one result; 1: problems were found and printed

The Java client, confluent-kafka, kafkajs and kafka-python each run the same loop (orders/, src/moldau/Orders.java)
with their own topics, group and transactional id. The loop reads the available orders, writes
"ORDER TRANSACTION COUNT" for each to the same partition of its results topic, and commits these with its offsets. After
each transaction it prints "committed", or "aborted WHY" and reads the same orders again. After a fatal error it prints
"failed WHY" and exits. A supervisor restarts a client that exits or stalls.

Every ten seconds one of three brokers, chosen by the seed, is killed (-9) and restarted.
"""

import sys
import time

from tests.programs import session, supervisor
from tests.programs.order_topics import (
    PARTITIONS,
    POLL_SECONDS,
    TIMEOUT_SECONDS,
    Orders,
    Results,
    final_results,
    named,
)

ATTEMPTS = 3
MAX_PROBLEMS_SHOWN = 20
TOPICS = named(supervisor.COMMANDS, "orders", "results")


class Transactions(session.Session):
    topics = (*TOPICS, "__consumer_offsets", "__transaction_state")
    install = staticmethod(supervisor.install)
    clients: tuple[supervisor.Client, ...] = ()

    def act(self) -> bool:
        self.make_topics(TOPICS, PARTITIONS)
        orders = Orders(self.nodes.addresses(), supervisor.COMMANDS)
        self.clients = tuple(supervisor.Client(name, self.nodes.addresses(), self.folder, self.report)
                             for name in supervisor.COMMANDS)
        session.until(self.all_committed, "each client commits a transaction", session.END_SECONDS, POLL_SECONDS)
        self.report("each client has committed a transaction")
        results = Results(self.nodes.addresses(), supervisor.COMMANDS)
        end = time.monotonic() + 60 * self.options.minutes
        while time.monotonic() < end:
            self.poll_results(results, orders.count)
            if self.time_to_kill():
                self.kill_broker()
        count = orders.end()
        self.report(f"each client was given {count} orders")
        while self.poll_results(results, count) and time.monotonic() < results.last_record_at + TIMEOUT_SECONDS:
            pass
        for client in self.clients:
            client.end()
        return self.judge(count)

    def all_committed(self) -> bool:
        waiting = [client for client in self.clients if not client.committed]
        for client in waiting:
            if client.started > ATTEMPTS:
                raise session.CheckFailed(
                    f"{client.name} ended {ATTEMPTS} times without a transaction:\n{client.tail()}")
            client.replace_if_idle()
        return not waiting

    def poll_results(self, results: Results, count: int) -> bool:
        """Reads more results; returns whether a client has not yet processed `count` orders."""
        results.read(POLL_SECONDS)
        behind = [client for client in self.clients if results.by_client[client.name].missing(count)]
        for client in behind:
            client.replace_if_idle()
        return bool(behind)

    def judge(self, count: int) -> bool:
        self.settle()
        results, problems = final_results(self.nodes.addresses(), supervisor.COMMANDS)
        for client in self.clients:
            found = results.by_client[client.name]
            kinds = found.problems(count)
            pause, pause_end = client.longest_pause
            self.report(f"{client.name}: {client.committed} transactions committed, {client.aborted} aborted, "
                        f"{client.started - 1} times started again, longest pause {pause:.1f} s (until "
                        f"{pause_end - self.started_at:.0f} s); of {count} orders {len(kinds['lost'])} lost, "
                        f"{len(kinds['doubled'])} doubled; {len(kinds['torn'])} transactions torn")
            for group in kinds.values():
                problems += [f"{client.name}: {problem}" for problem in group[:MAX_PROBLEMS_SHOWN]]
            (self.folder / f"{client.name}-results.txt").write_text(str(found), encoding="utf-8")
        for problem in problems:
            self.report(f"WRONG: {problem}")
        return not problems

    def close(self) -> None:
        for client in self.clients:
            client.end()
        super().close()


if __name__ == "__main__":
    sys.exit(session.run(Transactions, session.parser((__doc__ or "").splitlines()[0]).parse_args()))

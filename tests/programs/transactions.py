#!/usr/bin/env python3
"""./dev program transactions: four Kafka clients process orders, exactly once, while brokers are killed.

    transactions.py --minutes 10        exit code 0: each order has one result; 1: something is wrong, and named

The Java client, confluent-kafka, kafkajs and kafka-python each run the same loop (orders/, src/moldau/Orders.java)
on topics, a group and a transactional id of their own. Over and over it reads the orders that are there, writes
"ORDER TRANSACTION COUNT" for each to the same partition of its results, and commits these with its positions. After
each transaction it prints "committed", or "aborted WHY" and reads the same orders again. Where only a new client can
go on, it prints "failed WHY" and ends. A supervisor then starts it again, and also if it stands still.

Every ten seconds one of three brokers, drawn from the seed, is killed (-9) and started again.
"""

import sys
import time

import session
import supervisor
from order_topics import LOOK_SECONDS, PARTITIONS, PATIENCE_SECONDS, Orders, Results, final_results, named

ATTEMPTS = 3
SHOWN = 20
TOPICS = named(supervisor.COMMANDS, "orders", "results")


class Transactions(session.Session):
    topics = (*TOPICS, "__consumer_offsets", "__transaction_state")
    install = staticmethod(supervisor.install)
    clients: tuple[supervisor.Client, ...] = ()

    def act(self) -> bool:
        self.make_topics(TOPICS, PARTITIONS)
        orders = Orders(self.nodes.addresses(), supervisor.COMMANDS)
        self.clients = tuple(supervisor.Client(name, self.nodes.addresses(), self.folder, self.say)
                             for name in supervisor.COMMANDS)
        session.until(self.all_committed, "each client commits a transaction", session.END_SECONDS, LOOK_SECONDS)
        self.say("each client has committed a transaction")
        results = Results(self.nodes.addresses(), supervisor.COMMANDS)
        end = time.monotonic() + 60 * self.options.minutes
        while time.monotonic() < end:
            self.look(results, orders.count)
            if self.time_to_kill():
                self.kill_broker()
        count = orders.end()
        self.say(f"each client was given {count} orders")
        while self.look(results, count) and time.monotonic() < results.heard + PATIENCE_SECONDS:
            pass
        for client in self.clients:
            client.end()
        return self.judge(count)

    def all_committed(self) -> bool:
        waiting = [client for client in self.clients if not client.committed]
        for client in waiting:
            if client.started > ATTEMPTS:
                raise session.Wrong(f"{client.name} ended {ATTEMPTS} times without a transaction:\n{client.tail()}")
            client.replace_if_idle()
        return not waiting

    def look(self, results: Results, count: int) -> bool:
        """Reads on for a moment; whether a client has still to do, of so many orders."""
        results.read(LOOK_SECONDS)
        behind = [client for client in self.clients if results.of[client.name].missing(count)]
        for client in behind:
            client.replace_if_idle()
        return bool(behind)

    def judge(self, count: int) -> bool:
        self.settle()
        results, wrong = final_results(self.nodes.addresses(), supervisor.COMMANDS)
        for client in self.clients:
            found = results.of[client.name]
            kinds = found.wrong(count)
            pause, until = client.longest
            self.say(f"{client.name}: {client.committed} transactions committed, {client.aborted} aborted, "
                     f"{client.started - 1} times started again, longest pause {pause:.1f} s (until "
                     f"{until - self.began:.0f} s); of {count} orders {len(kinds['lost'])} lost, "
                     f"{len(kinds['doubled'])} doubled; {len(kinds['torn'])} transactions torn")
            for those in kinds.values():
                wrong += [f"{client.name}: {one}" for one in those[:SHOWN]]
            (self.folder / f"{client.name}-results.txt").write_text(str(found), encoding="utf-8")
        for one in wrong:
            self.say(f"WRONG: {one}")
        return not wrong

    def close(self) -> None:
        for client in self.clients:
            client.end()
        super().close()


if __name__ == "__main__":
    sys.exit(session.run(Transactions, session.parser((__doc__ or "").splitlines()[0]).parse_args()))

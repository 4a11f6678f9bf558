#!/usr/bin/env python3
"""./dev program link: programs with exactly-once move from Apache Kafka to Moldau, while brokers of both are killed.

    link.py --minutes 10        exit code 0: nothing was missed or processed twice; 1: problems were found and printed

Kafka Streams counts words, and the Java client and librdkafka process orders in transactions (transactions.py). For
half of the time they run on three brokers of Apache Kafka, which a link copies. Then they stop, the link is promoted
while a broker is killed, and they continue on three brokers of Moldau. Only their address changes.
"""

import argparse
import collections
import concurrent.futures
import pathlib
import subprocess
import sys
import time

from tests.harness.command import OK, CommandResult, moldau
from tests.harness.nodes import Moldau
from tests.harness.paths import BINARY
from tests.programs import session, supervisor
from tests.programs.order_topics import PARTITIONS, POLL_SECONDS, Orders, Results, final_results, named

CLIENTS = ("java", "confluent-kafka")
TOPICS = (*named(CLIENTS, "orders", "results"), "lines", "counts")
LINK = "old"
MAX_PROBLEMS_SHOWN = 20


def words_of(number: int) -> list[bytes]:
    return [b"common%d" % (number % 7), b"rare%d" % (number % 499)]


class OrdersAndLines(Orders):
    def records(self, number: int) -> list[tuple[str, bytes]]:
        return [*super().records(number), ("lines", b" ".join(words_of(number)))]


class Counts:
    """The committed counts of all words, read from the beginning. Each must be one more than the last."""

    def __init__(self, bootstrap: str) -> None:
        self.consumer = session.reader(bootstrap, [("counts", partition) for partition in range(PARTITIONS)])
        self.counts: collections.Counter[bytes] = collections.Counter()
        self.problems: list[str] = []

    def has_counted(self, lines: int) -> bool:
        for message in self.consumer.consume(100_000, POLL_SECONDS):
            if message.error():
                continue
            word, count = message.key(), int.from_bytes(message.value(), "big")
            if count != self.counts[word] + 1:
                self.problems.append(f"{word.decode()} is {count} after {self.counts[word]}, at offset "
                                     f"{message.offset()} of counts-{message.partition()}")
            self.counts[word] = count
        return bool(self.problems) or self.counts.total() >= lines * len(words_of(0))

    def differences(self, lines: int) -> list[str]:
        expected = collections.Counter(word for number in range(lines) for word in words_of(number))
        return self.problems + [f"{word.decode()} was counted {self.counts[word]} times, and is there {count} times"
                                for word, count in expected.items() if self.counts[word] != count]


class Side(session.Session):
    """One of the two clusters."""

    topics = (*TOPICS, "__consumer_offsets")

    def run(self, *arguments: object) -> CommandResult:
        result = moldau(*arguments, "-b", self.nodes.addresses(), seconds=2 * session.END_SECONDS)
        if result.code != OK:
            raise session.CheckFailed(f"moldau {' '.join(map(str, arguments))}: {result}")
        return result

    def report(self, text: str) -> None:
        super().report(f"{self.folder.name}: {text}" if self.folder.name == "source" else text)


class Move(Side):
    install = staticmethod(supervisor.install)

    def __init__(self, options: argparse.Namespace, folder: pathlib.Path) -> None:
        super().__init__(options, folder)
        self.nodes = Moldau(BINARY, folder / "brokers", options.port + 10)
        self.source = Side(options, folder / "source")
        self.clients: list[supervisor.Client] = []
        self.starts = dict.fromkeys(CLIENTS, 0)
        self.count = 0  # of the orders of each client, and of lines

    def act(self) -> bool:
        self.source.start_brokers()
        self.source.make_topics(TOPICS, PARTITIONS)
        self.run("link", "create", LINK, "--source", self.source.nodes.addresses())
        self.run_programs(self.source, victims=[self.source, self])
        self.end_open_transactions()
        self.promote()
        self.report(self.run("link", "verify", LINK, "--full").out)
        self.source.close()
        self.run_programs(self, victims=[self])
        return self.judge()

    def start_programs(self, side: Side) -> None:
        bootstrap = side.nodes.addresses()
        self.word_count = self.run_java("word-count.log", "moldau.WordCount", bootstrap, self.folder / "state",
                                        "classic", stdout=subprocess.DEVNULL)
        self.clients = [supervisor.Client(name, bootstrap, self.folder, self.report, self.starts[name])
                        for name in CLIENTS]

    def check_programs(self) -> None:
        if self.word_count.poll() is not None:
            raise session.CheckFailed(f"the word count has ended with exit code {self.word_count.returncode}")
        for client in self.clients:
            client.replace_if_idle()

    def run_programs(self, side: Side, victims: list[Side]) -> None:
        """On the source they are stopped in mid-work; here, once they have processed everything."""
        bootstrap = side.nodes.addresses()
        orders, counts = OrdersAndLines(bootstrap, CLIENTS, self.count), Counts(bootstrap)
        self.start_programs(side)

        def all_work() -> bool:
            self.check_programs()
            return counts.has_counted(self.count + 1) and all(client.committed for client in self.clients)

        session.until(all_work, "each program commits", session.END_SECONDS)
        self.report(f"the programs work on {side.nodes.name}")
        end = time.monotonic() + 30 * self.options.minutes
        while time.monotonic() < end:
            self.check_programs()
            counts.has_counted(0)
            if self.time_to_kill():
                self.random.choice(victims).kill_broker()
        if side is self:
            self.count = orders.end()
            self.finish_work(counts)
        self.stop_programs()
        self.count = orders.end()  # later, so that the groups lag at the cut-over
        self.report(f"the programs have stopped, after {self.count} orders and lines")

    def finish_work(self, counts: Counts) -> None:
        results = Results(self.nodes.addresses(), CLIENTS)

        def is_done() -> bool:
            results.read(POLL_SECONDS)
            behind = [client for client in self.clients if results.by_client[client.name].missing(self.count) > 0]
            for client in behind:
                client.replace_if_idle()
            return counts.has_counted(self.count) and not behind

        session.until(is_done, "everything is processed", session.END_SECONDS)

    def stop_programs(self) -> None:
        for client in self.clients:
            client.end()
            self.starts[client.name] = client.started
        self.word_count.terminate()
        self.word_count.wait(session.END_SECONDS)

    def end_open_transactions(self) -> None:
        """As the runbook says. The killed clients may have left some."""
        def all_ended() -> bool:
            listed = self.source.run("transaction", "list", "-o", "json").json
            for row in listed:
                if row["state"] == "Ongoing":
                    self.source.run("transaction", "abort", row["transactional_id"])
            return not any(row["state"].startswith(("Ongoing", "Prepare")) for row in listed)

        session.until(all_ended, "the source has no open transaction", session.END_SECONDS, POLL_SECONDS)

    def promote(self) -> None:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            promoted = pool.submit(self.run, "link", "promote", LINK, "--timeout", session.END_SECONDS)
            time.sleep(self.random.uniform(0, 1.5))  # about as long as a promotion takes
            if self.may_kill():
                self.kill_broker()
            self.report(promoted.result().out.strip())

    def judge(self) -> bool:
        self.settle()
        results, problems = final_results(self.nodes.addresses(), CLIENTS)
        for name, found in results.by_client.items():
            for group in found.problems(self.count).values():
                problems += [f"{name}: {problem}" for problem in group[:MAX_PROBLEMS_SHOWN]]
        counts = Counts(self.nodes.addresses())
        session.until(lambda: counts.has_counted(self.count), "all counts are read", session.END_SECONDS)
        counts.has_counted(self.count)  # any surplus
        problems += counts.differences(self.count)[:MAX_PROBLEMS_SHOWN]
        for problem in problems:
            self.report(f"WRONG: {problem}")
        if not problems:
            self.report(f"each of {self.count} orders has one result from each client, and all counts are right")
        return not problems

    def close(self) -> None:
        for client in self.clients:
            client.end()
        self.source.close()
        super().close()


if __name__ == "__main__":
    parser = session.parser((__doc__ or "").splitlines()[0])
    parser.set_defaults(broker="kafka")  # the source
    sys.exit(session.run(Move, parser.parse_args()))

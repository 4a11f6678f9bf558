"""./dev program flink: Flink copies orders, exactly once, while brokers are killed and frozen.

    ./dev program flink --minutes 10        exit code 0: each order has one result; 1: problems were found and printed

Two jobs (flink_job/) read orders with a KafkaSource and write them with an exactly-once KafkaSink. In the job with
operator chaining, the producer that wrote a transaction commits it. In the other job a second producer commits it, with
the writer's producer id and epoch but over a separate connection. Both jobs do that after restoring a checkpoint.

Every ten seconds one of three brokers, chosen by the seed, is alternately killed (-9) or frozen (SIGSTOP). However
short the run, each fault happens at least once.
"""

import contextlib
import functools
import itertools
import subprocess
import sys
import time
from collections.abc import Callable

from tests.harness.paths import ROOT
from tests.programs import bystanders, java, session
from tests.programs.order_topics import (
    PARTITIONS,
    POLL_SECONDS,
    TIMEOUT_SECONDS,
    Orders,
    Results,
    final_results,
    named,
)

BUILD = ROOT / "build" / "flink"
JVM = [*java.JVM, "-Xmx512m", "--add-opens=java.base/java.lang=ALL-UNNAMED",
       "--add-opens=java.base/java.util=ALL-UNNAMED",
       # Each checkpoint creates new producers, and each of them would log its configuration.
       "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.producer.ProducerConfig=warn"]
JOBS = ("chained", "unchained")
TOPICS = named(JOBS, "orders", "results")
MAX_PROBLEMS_SHOWN = 5


def install() -> None:
    java.install(java.HERE / "flink_job", BUILD)


class Flink(session.Session):
    topics = (*TOPICS, "__transaction_state")
    install = staticmethod(install)

    def act(self) -> bool:
        self.make_topics(TOPICS, PARTITIONS)
        self.start_flink()
        orders = Orders(self.nodes.addresses(), JOBS)
        self.results = Results(self.nodes.addresses(), JOBS)
        session.until(self.all_committed, "each job commits a transaction", session.END_SECONDS)
        self.report("each job has committed a transaction")
        with bystanders.beside(self) if self.options.bystanders else contextlib.nullcontext():
            self.inject_faults()
        count = orders.end()
        self.report(f"each job was given {count} orders")
        self.read_results(TIMEOUT_SECONDS,
                          lambda: not any(job.missing(count) for job in self.results.by_client.values()))
        return self.judge(count)

    def start_flink(self) -> None:
        command = java.command("moldau.CopyOrders", self.nodes.addresses(), self.options.fail_every,
                               jvm=[*JVM, f"-Djava.io.tmpdir={self.folder}"], build=BUILD)
        self.flink = java.launch(self.folder / "flink.log", command, stdout=subprocess.DEVNULL)
        self.programs.append(self.flink)

    def read_results(self, seconds: float, is_done: Callable[[], bool] = lambda: False) -> None:
        deadline = time.monotonic() + seconds
        while not is_done() and time.monotonic() < deadline:
            self.results.read(POLL_SECONDS)
            if self.flink.poll() is not None:
                raise session.CheckFailed(f"Flink has ended by itself, with exit code {self.flink.returncode}")

    def all_committed(self) -> bool:
        self.read_results(POLL_SECONDS)
        return all(job.by_order for job in self.results.by_client.values())

    def inject_faults(self) -> None:
        faults = (self.kill_broker, functools.partial(self.freeze_broker, self.options.frozen_for))
        end = time.monotonic() + 60 * self.options.minutes
        for number, fault in enumerate(itertools.cycle(faults)):
            self.read_results(self.options.kill_every)
            if number >= len(faults) and time.monotonic() >= end:
                return
            if self.may_kill():
                fault()

    def judge(self, count: int) -> bool:
        results, problems = final_results(self.nodes.addresses(), JOBS)
        for job, found in results.by_client.items():
            kinds = found.problems(count)
            self.report(f"{job}: of {count} orders {len(kinds['lost'])} lost, {len(kinds['doubled'])} doubled")
            problems += [f"{job}: {problem}" for group in kinds.values() for problem in group[:MAX_PROBLEMS_SHOWN]]
        for problem in problems:
            self.report(f"WRONG: {problem}")
        return not problems


if __name__ == "__main__":
    parser = session.parser((__doc__ or "").splitlines()[0])
    parser.add_argument("--frozen-for", type=float, default=10, metavar="SECONDS",
                        help="how long a broker stays frozen after it has lost its partitions")
    parser.add_argument("--fail-every", type=int, default=30, metavar="CHECKPOINTS",
                        help="each job throws an exception soon after its start and then this often, and recovers")
    parser.add_argument("--bystanders", action="store_true",
                        help="all faults hit one broker, and kafka-go, sarama and kafkajs on another must not notice")
    sys.exit(session.run(Flink, parser.parse_args()))

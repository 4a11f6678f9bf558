"""Compares Moldau's C++ client with librdkafka, alternating, against one local node. Then compares its throughput to
three replicas with that of a bare copying pipeline.

    ./dev bench client [--quick] [--rounds N] [--docs] [--note TEXT]

The table goes to standard output, and all measurements to BUILD/bench/client.json, even if the run is interrupted.
All nodes stop when this program exits.
"""

import argparse
import json
import os
import subprocess
import sys
from typing import Any

from bench.clients.client_report import CLIENTS, section, table
from bench.common import arguments
from bench.common.at_rest import start
from bench.common.loads import DURABILITY, Load, copied
from bench.common.report import CLIENT, tell_failures
from bench.common.results import machine, progress, write_docs, write_json
from bench.common.single_node import SingleMoldau
from tests.harness import nodes
from tests.harness.ports import controller_port
from tests.harness.usage import cpu_seconds

PORT = 22490
# Each client's address: the controller listener for the native one, the Kafka port for librdkafka.
ADDRESSES = {"native": f"127.0.0.1:{controller_port(PORT)}", "librdkafka": f"127.0.0.1:{PORT}"}
# (prefix of the result keys, record size, modes, topic options)
LOADS = (("", 1024, ("produce", "consume"), ()),
         ("small_", 100, ("produce", "consume"), ()),
         ("cached_", 1024, ("produce",), ("-c", "write.caching=true")))
RATE_MB_S = 10

Figures = dict[str, float]


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.folder = options.build / "bench"
        self.folder.mkdir(parents=True, exist_ok=True)
        self.path = self.folder / "client.json"
        self.seconds = 3 if options.quick else 8
        self.node = SingleMoldau(options.build / "moldau", self.folder / "client-moldau", PORT)
        self.result: dict[str, Any] = {
            "machine": machine(), "quick": options.quick, "notes": options.note, "failed": {},
            "version": self.node.version(), "rounds": [], "replicated": {}}

    def run_load(self, client: str, addresses: str, mode: str, topic: str, *arguments: object) -> Any:
        """Runs moldau_load and returns its measurements."""
        process = subprocess.run(
            [self.options.build / "moldau_load", mode, "--client", client, "-b", addresses, "-t", topic,
             *map(str, arguments)], capture_output=True, text=True, timeout=300, check=False)
        found: dict[str, Any] = (
            json.loads(process.stdout) if process.returncode == 0 else {"errors": process.stderr.strip()})
        if found["errors"]:
            raise RuntimeError(f"moldau_load {mode}: {found}")
        return found

    def load(self, client: str, mode: str, topic: str, *arguments: object) -> Any:
        """Like run_load(), but syncs earlier writes first, and adds the node's CPU time per GB."""
        os.sync()
        before = cpu_seconds(self.node.pid())
        found = self.run_load(client, ADDRESSES[client], mode, topic, *arguments)
        gigabytes = found["mb_per_s"] * found["seconds"] / 1000
        return found | {"node_s_per_gb": (cpu_seconds(self.node.pid()) - before) / gigabytes}

    def topic(self, verb: str, name: str, *arguments: str) -> None:
        subprocess.run([self.options.build / "moldau", "topic", verb, name, "-b", ADDRESSES["librdkafka"], *arguments],
                       stdout=subprocess.DEVNULL, check=True)

    def measure(self, client: str, out: Figures) -> None:
        """Each client reads the records that it has sent."""
        for prefix, record_bytes, modes, topic_options in LOADS:
            self.topic("create", client, "-p", "3", *topic_options)
            for mode in modes:
                more = ["--seconds", self.seconds, "--warmup", 0] if mode == "produce" else []
                found = self.load(client, mode, client, "--record-bytes", record_bytes, *more)
                out |= {f"{prefix}{mode}_mb_s": found["mb_per_s"],
                        f"{prefix}{mode}_client_s_gb": found["cpu_s_per_gb"],
                        f"{prefix}{mode}_node_s_gb": found["node_s_per_gb"]}
            self.topic("delete", client)
            summary = " and ".join(f"{mode} {out[f'{prefix}{mode}_mb_s']:.0f} MB/s" for mode in modes)
            progress(f"{client}, records of {record_bytes} B{' cached' if topic_options else ''}: {summary}")
        self.topic("create", client, "-p", "3")
        found = self.load(client, "produce", client, "--rate", RATE_MB_S, "--linger-ms", 0, "--seconds",
                          self.seconds * 2, "--warmup", 2)
        out |= {f"{name}_ms": found["latency_us"][name] / 1000 for name in ("p50", "p99")}
        self.topic("delete", client)
        progress(f"{client}: p99 {out['p99_ms']:.1f} ms")

    def round(self, number: int) -> None:
        """The order of the clients alternates between rounds."""
        figures: dict[str, Figures] = {}
        self.result["rounds"].append(figures)
        for client in CLIENTS if number % 2 == 0 else CLIENTS[::-1]:
            try:
                self.measure(client, figures.setdefault(client, {}))
            except (OSError, RuntimeError, subprocess.SubprocessError) as error:
                self.result["failed"][f"{client}, round {number + 1}"] = str(error)
                progress(f"{client} FAILED: {error}")
            finally:
                write_json(self.path, self.result)

    def replicated(self, durability: str) -> None:
        """Measures MB/s to three replicas, and then those of a program that only copies."""
        three = nodes.Moldau(self.options.build / "moldau", self.folder / "client-nodes", PORT)
        with three:
            start(three)
            load = Load(three, self.options.build, self.seconds, progress)
            load.make_topic(DURABILITY[durability][three.name])
            moldau_mb_s = load.costed("produce", "--client", "native", "--seconds", self.seconds,
                                      "--warmup", 0)["mb_per_s"]
        three.settle()
        pipeline_mb_s = copied(self.options.build / "moldau_pipeline", self.folder / "pipeline", self.seconds,
                               durability)["produce_mb_s"]
        self.result["replicated"].setdefault(durability, []).append(
            {"produce_mb_s": moldau_mb_s, "pipeline_mb_s": pipeline_mb_s})
        progress(f"three replicas, {durability}: {moldau_mb_s:.0f} of {pipeline_mb_s:.0f} MB/s")

    def run(self) -> dict[str, Any]:
        try:
            self.node.start()
            self.node.wait()
            self.topic("create", "warm-up")
            self.load("librdkafka", "produce", "warm-up", "--seconds", self.seconds, "--warmup", 0)
            self.topic("delete", "warm-up")
            for number in range(self.options.rounds):
                self.round(number)
        finally:
            self.node.stop()
        for durability in list(DURABILITY) * self.options.rounds:
            self.replicated(durability)
        write_json(self.path, self.result)
        return self.result


def main() -> int:
    parser = arguments.base_parser(__doc__)
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 with --quick")
    options = arguments.read(parser)
    result = Bench(options).run()
    print(table(result))
    if options.docs:
        write_docs("client", CLIENT, section(result), result)
    return tell_failures(result["failed"])


if __name__ == "__main__":
    sys.exit(main())

"""Turns the figures of bench/broker/run.py into docs/benchmarks.md."""

import statistics

MOLDAU, KAFKA = "Moldau", "Apache Kafka"
CONTROLLERS = "## The controllers"  # of bench/controller/controller.py
REPLICATION = "## Replication"  # of bench/replication/cluster.py
MANY_PARTITIONS = "## Few and many partitions"  # of bench/storage/partitions.py

# key, what it is, unit, whether more is better
FIGURES = {
    "produce_mb_s": ("produce, 1 KiB records, acks=all, one producer", "MB/s", True),
    "produce3_mb_s": ("the same, three producers", "MB/s", True),
    "small_records_s": ("produce, 100 B records, one producer", "records/s", True),
    "consume_mb_s": ("consume from the page cache", "MB/s", True),
    "cpu_s_gb": ("broker's CPU for one GB produced, one producer", "s/GB", False),
    "small_cpu_s": ("broker's CPU for a million 100 B records", "s", False),
    "consume_cpu_s_gb": ("broker's CPU for one GB consumed", "s/GB", False),
    "linger5_p50_ms": ("produce latency at 10 MB/s, linger 5 ms (the default), p50", "ms", False),
    "linger5_p99_ms": ("produce latency at 10 MB/s, linger 5 ms (the default), p99", "ms", False),
    "linger5_p99.9_ms": ("produce latency at 10 MB/s, linger 5 ms (the default), p99.9", "ms", False),
    "linger0_p50_ms": ("produce latency at 10 MB/s, no linger, p50", "ms", False),
    "linger0_p99_ms": ("produce latency at 10 MB/s, no linger, p99", "ms", False),
    "linger0_p99.9_ms": ("produce latency at 10 MB/s, no linger, p99.9", "ms", False),
    "start_s": ("start to first acknowledged message", "s", False),
    "memory_mb": ("memory after the run", "MB", False),
    "memory_peak_mb": ("peak memory during the run", "MB", False),
}

TABLES = {
    "once": "Start and memory",
    "cached": "Acknowledged means in memory: `write.caching=true` against Kafka's default",
    "synced": "Acknowledged means on disk: Moldau's default against Kafka with `flush.messages=1`",
}


def machine_line(machine: dict[str, object]) -> str:
    """How a section's line about the machine begins."""
    return (f"- Machine: {machine['cores']} cores ({machine['cpu']}), {machine['memory_gb']} GB, "
            f"Linux {machine['kernel']}")


def number(value):
    if value >= 1000:
        return f"{value:,.0f}"
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def spread(values):
    low, middle, high = min(values), statistics.median(values), max(values)
    if len(values) == 1:
        return number(middle)
    return f"{number(middle)} ({number(low)}–{number(high)})"


def ratios(rounds, table, key):
    """How many times better Moldau is, within each round."""
    out = []
    for one in rounds:
        ours, theirs = one[MOLDAU][table][key], one[KAFKA][table][key]
        out.append(ours / theirs if FIGURES[key][2] else theirs / ours)
    return out


def table_rows(rounds, table):
    for key, (what, unit, more) in FIGURES.items():
        if key not in rounds[0][MOLDAU][table]:
            continue
        ours = spread([one[MOLDAU][table][key] for one in rounds])
        theirs = spread([one[KAFKA][table][key] for one in rounds])
        better = "more" if more else "less"
        yield (f"| {what} | {unit}, {better} is better | {ours} | {theirs} | "
               f"{spread(ratios(rounds, table, key))}× |")


LIMITS = (
    "**The comparisons favor Moldau.** Kafka's JVM was started shortly before each run, and on two shared cores "
    "it needs 90 s or more of each load to warm up. The ratios of throughput, CPU and latency therefore overstate "
    "Moldau's lead over a long-running Kafka. A median latency of hundreds of milliseconds or more means that the "
    "system did not keep up with the load: the figure measures a queue, and its ratio is meaningless. Kafka's "
    "memory is mostly its preset heap.")


def markdown(result, command):
    machine, rounds = result["machine"], result["rounds"]
    versions = result["versions"]
    lines = [
        "# Benchmarks", "",
        "These rules apply to all sections. Each cell is the median of the rounds, with the minimum and maximum "
        "in parentheses. Ratios are computed within a round; unless the row says otherwise, a ratio above 1 means "
        "that Moldau is ahead. Latency is measured open loop: from when a record was due, not from when it was "
        "sent. [Performance](performance.md) explains the bottlenecks.",
        "", LIMITS, "",
        f"The first three tables compare single nodes: Moldau {versions[MOLDAU]} and Apache Kafka "
        f"{versions[KAFKA]}, alternating on one machine, with the same clients (`moldau_load`, on librdkafka).", "",
        f"{machine_line(machine)}, TCP {machine['congestion_control']}. Client and broker share "
        "the cores.",
        "- Kafka: one node in KRaft mode, the JVM settings of its own start script "
        "(1 GB heap, G1). Topics have three partitions and one replica on both sides.",
        "- The client is the bottleneck for 100 B records and for consuming (its CPU), and for latency (its "
        "linger). There, the broker's CPU time is the better comparison.",
        f"- Rounds: {len(rounds)}{', shortened (--quick): a look, not a measurement' if result['quick'] else ''}.",
        "",
        f"    {command}", ""]
    for table, title in TABLES.items():
        lines += [f"## {title}", "", f"| What | Unit | {MOLDAU} | {KAFKA} | Ratio |",
                  "|---|---|---|---|---|", *table_rows(rounds, table), ""]
    return "\n".join(lines)


TRANSACTIONS = "## Transactions"  # of bench/transactions/transactions.py
COMPACTION = "## Compaction"  # of bench/storage/compaction.py
SCALE = "## Many producers, groups and transactional ids"  # of bench/broker/scale.py
SECURITY = "## Security"  # of bench/security/security.py
CLIENT = "## The C++ client"  # of bench/clients/client.py
PYTHON_PRODUCER = "## The Python producer"  # of bench/clients/python_producer.py
CLIENT_FAILOVER = "## Client failover"  # of bench/clients/client_failover.py
STREAMS = "## Streams between brokers"  # written by hand
# Of docs/benchmarks.md, in their order; the first has no name.
PARTS = (CONTROLLERS, REPLICATION, MANY_PARTITIONS, TRANSACTIONS, COMPACTION, SCALE, SECURITY, CLIENT,
         PYTHON_PRODUCER, CLIENT_FAILOVER, STREAMS)


def _parts(text):
    """Who wrote what: each part, from its heading on."""
    found, heading = {"": []}, ""
    for line in text.splitlines():
        if line in PARTS:
            heading = line
            found[heading] = []
        found[heading].append(line)
    return {one: "\n".join(lines).strip() for one, lines in found.items()}


def with_part(text, heading, part):
    """docs/benchmarks.md with this part in the place of the one before; the others stay."""
    parts = _parts(text) | {heading: part.strip()}
    return "\n\n".join(parts[one] for one in ("", *PARTS) if one in parts) + "\n"


def without_aims(section: str) -> str:
    """Drops each table's Aim column: aims are for the terminal, and the docs show only results."""
    rows = [line.split("|") for line in section.split("\n")]
    column = None
    for cells in rows:
        if cells[0] or len(cells) == 1:  # not a table row
            column = None
        elif " Aim " in cells:
            column = cells.index(" Aim ")
        if column:
            del cells[column]
    return "\n".join("|".join(cells) for cells in rows)


def tell_failures(failed: dict[str, str]) -> int:
    """Prints what could not be measured, and why; the exit code of the benchmark."""
    for what, why in failed.items():
        print(f"{what} failed: {why}")
    return 1 if failed else 0

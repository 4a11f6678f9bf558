"""One round of faults and mistakes. The lab repeats it, so that all parts of a run are comparable."""

import random

SURVIVOR = 0  # is never restarted, so its leaks add up
VOTERS = (0, 1, 2)
SPARE = 3  # joins and leaves in each round
SURVIVOR_MEMORY_BYTES = 512 << 20
ROUND_TRIP_MS = 4  # between brokers, as between zones
QUIET_STEP = "load 4s"  # follows each recovery; latency is judged only here

SETTINGS = ("secure", "transactions", "all group types", "churn", "bucket", "backups", "rate 150")
OPTIONS = {
    "schema.registry.listener": "https://127.0.0.1:0",
    "balancer.settle.ms": 1000,
    "group.streams.session.timeout.ms": 6000,
    "group.streams.heartbeat.interval.ms": 500,
    "backup.interval.ms": 20_000,
    # The machine's own disk may be nearly full.
    "deleted.topic.min.free.percent": 0,
    # With the defaults of the others, the cluster would take days to reach its steady size.
    "backup.retention.ms": 120_000,
    "deleted.topic.retention.ms": 20_000,
    "log.segment.delete.delay.ms": 5000,
    **{f"{topic}.{key}": value
       for topic in ("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")
       for key, value in (("num.partitions", 6), ("segment.bytes", 1 << 20))},
}
# The load keeps adding keys. In the lab's tiny segments they would take ever more descriptors and rows.
COMPACTED_TOPIC_OPTIONS = (f"segment.bytes={64 << 20}", "segment.ms=20000", "min.cleanable.dirty.ratio=0.01")

# {victim} and {other} are the voters that may be restarted.
FAULTS = (
    "kill {victim}; load 2s",
    "restart {victim}",
    "silence {victim}; load 2s",
    "lose power of {victim}; lose power of {other}; load 2s",
    "lose the disk of {victim}",
    "fail the disk of {victim}",
    "fill the disk of {victim}; load 2s",
    "slow the disk of {survivor} to 500ms; load 2s",
    "pause {survivor}",
    "pause {victim} for 1.5s every 2s, 5 times",
    "cut {victim} for 5s every 10s, 2 times",
    "slow the disk of all to 1h for 4.5s every 10s, 3 times",
    "freeze the machine of the controller",
    "cut {survivor} from all",
    "reassign a partition of {survivor}",
    "disconnect the bucket; wait until it shows; kill {victim}",
    "add {spare}; wait until moving, at most 2m; kill {victim}; heal; wait until balanced, at most 5m; remove {spare}",
)
MISTAKES = (
    "misconfigure {victim} with log.retention.ms=1000; wait until in sync, at most 7m; wait until it shows; "
    "restart {other}",
    "set ahead the clock of {victim} by 240h; load 3s",
    "kill {victim}; wait until it shows; unregister {victim}",
    "drain {survivor}; unregister {survivor}; undrain {survivor}",
)
MISTAKEN_STEPS = ("misconfigure", "set ahead", "unregister")
RECOVERY = ("heal", "wait until in sync, at most 7m", "wait until flowing, at most 2m", QUIET_STEP)


def draw(seed: int) -> str:
    """The scenario's text. The seed selects the order and the victims."""
    generator = random.Random(seed)
    lines = [*SETTINGS, *(f"option {key}={value}" for key, value in OPTIONS.items()),
             # Without this wait, the survivor would lead more and more partitions, or none.
             "wait until balanced, at most 5m",
             "load 20s"]  # the other clients set themselves up meanwhile
    events = [*FAULTS, *MISTAKES]
    generator.shuffle(events)
    for event in events:
        victim, other = generator.sample([voter for voter in VOTERS if voter != SURVIVOR], 2)
        roles = {"victim": victim, "other": other, "survivor": SURVIVOR, "spare": SPARE}
        lines += [*event.format(**{role: f"broker {node}" for role, node in roles.items()}).split("; "), *RECOVERY]
    return "\n".join([*lines, "expect lost = 0", ""])

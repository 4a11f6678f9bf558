"""A synthetic lab run: three brokers, of which the one with the most leaderships is killed after ten seconds."""

import math

BROKERS = 3
KILLED, DOWN, UP, BACK, END = 1, 10.0, 20.0, 23.1, 28.1


def partition(number, name=None):
    replicas = [(number + i) % BROKERS for i in range(BROKERS)]
    others = [broker for broker in replicas if broker != KILLED]
    led = replicas[0] == KILLED
    outage = 0.31 + 0.04 * number
    changes = [{"at": 0, "leader": replicas[0], "epoch": 3, "isr": replicas}]
    if led:
        changes += [{"at": DOWN + 0.1, "leader": -1, "epoch": 3, "isr": others},
                    {"at": DOWN + outage, "leader": others[0], "epoch": 4, "isr": others},
                    {"at": BACK, "leader": others[0], "epoch": 4, "isr": replicas},
                    {"at": BACK + 1.5, "leader": KILLED, "epoch": 5, "isr": replicas}]
    else:
        changes += [{"at": DOWN + 0.2, "leader": replicas[0], "epoch": 3, "isr": others},
                    {"at": BACK - 0.3, "leader": replicas[0], "epoch": 3, "isr": replicas}]
    return {"name": name or f"lab-{number}", "sent": 2810, "acknowledged": 2806, "refused": 0, "in_doubt": 4,
            "read": 2809, "min_isr": 2, "replicas": replicas, "leaderships": changes,
            "outages": [{"from": DOWN + 0.02, "seconds": outage}] if led else []}


def latencies(begin, until):
    """High during leader elections, and with a little jitter throughout."""
    slow = DOWN <= begin < DOWN + 0.5
    wave = 1 + 0.25 * math.sin(begin * 5) + 0.2 * math.sin(begin * 17)
    return {"from": begin, "until": until, "acknowledged": int((150 if not slow else 70) * (0.9 + 0.1 * wave)),
            "failed": 0, "p50_ms": 2.1 * wave, "p99_ms": 420 if slow else 7.5 * wave * wave,
            "max_ms": 610 if slow else 14 * wave ** 3}


def run(**changes):
    slices = [latencies(i / 4, (i + 1) / 4) for i in range(int(END * 4))]
    faults = [{"fault": "kill the leader", "longest_outage_seconds": 0.47, "recovered_seconds": BACK - UP,
               "before": {"acknowledged": 6012, "p50_ms": 2.1, "p99_ms": 9.4, "max_ms": 31},
               "during": {"acknowledged": 5834, "failed": 3, "p50_ms": 2.4, "p99_ms": 390, "max_ms": 610},
               "after": {"acknowledged": 4990, "p50_ms": 2.2, "p99_ms": 10.2, "max_ms": 44}}]
    return {
        "scenario": "leader-killed", "verdict": "kept", "seconds": 25.0, "seed": 7, "slice_seconds": 0.25,
        "text": "# The broker that leads most partitions dies.\nbrokers 3\nload 10s\nkill the leader\n",
        "command": "moldau lab run --scenario leader-killed --seed 7",
        "cluster": "three local brokers, Moldau 0.1.0", "began": "2026-12-21T05:50:00Z",
        "brokers": [{"id": i, "address": f"localhost:{9092 + i}", "rack": "abc"[i]} for i in range(BROKERS)],
        "steps": [
            {"kind": "load", "text": "load 10s", "from": 0, "until": DOWN},
            {"kind": "fault", "text": "kill the leader", "detail": "broker 1, which led 2 partitions",
             "brokers": [KILLED], "from": DOWN, "until": DOWN + 0.05, "healed": UP},
            {"kind": "load", "text": "load 10s", "from": DOWN + 0.05, "until": UP},
            {"kind": "heal", "text": "heal", "detail": "broker 1 started again", "from": UP, "until": UP + 0.4},
            {"kind": "wait", "text": "wait until in sync, at most 60s", "detail": "after 3.1 s",
             "from": UP + 0.4, "until": BACK},
            {"kind": "load", "text": "load 5s", "from": BACK, "until": END}],
        "partitions": [partition(i) for i in range(6)],
        "latencies": slices, "faults": faults,
        "whole": {"from": 0, "until": END, "acknowledged": 16836, "p50_ms": 2.2, "p99_ms": 12.6, "max_ms": 610},
        "expectations": [{"text": "expect lost = 0", "measured": "0", "met": True},
                         {"text": "expect longest gap < 5s", "measured": "0.47 s", "met": True}],
        "anomalies": [], "anomaly_count": 0, "lost": 0, "committed": 0,
        **changes,
    }

"""What is done to the cluster. Each fault proves that it had an effect, or the run is invalid.

The lab has faults of the same names, but `moldau lab run` injects them only within a whole scenario, and starts every
broker from one program. An upgrade needs them between its own steps, on brokers of two versions.
"""

import time

from tests.upgrade.lab import ALL, TOPICS, Invalid, wait_for

EFFECT_SECONDS = 30  # within which a fault must be seen


def others(broker):
    return [b for b in ALL if b != broker]


class Fault:
    """Decides all that it does when it is made: by what it draws, so that a seed repeats it, and by who leads."""

    def __init__(self, lab, chance):
        self.lab = lab
        self.victim = chance.choice(ALL)
        self.down_seconds = chance.uniform(0, 4)
        self.took = None  # until the effect was seen

    def __str__(self):
        return f"{type(self).__name__} of broker {self.victim}"

    def run(self):
        raise NotImplementedError

    def heal(self):
        """Whatever came of run(): the cluster can recover afterwards."""

    def seen(self, condition, what, seconds=EFFECT_SECONDS):
        """Waits for the effect."""
        _, took = wait_for(condition, seconds, Invalid(f"{self}: {what} was not seen"))
        self.took = took if self.took is None else self.took

    def out_of_service(self):
        """The others have noticed: the broker is fenced, and leads nothing that has another
        replica."""
        witness = others(self.victim)[0]
        if self.lab.state(self.victim, witness) in (None, "active"):
            return False
        return self.lab.options.replicas == 1 or not self.lab.leads(self.victim, witness)


class Kill(Fault):
    """kill -9, and a new start."""

    def run(self):
        self.lab.local("kill", self.victim)
        self.seen(self.out_of_service, "that it is gone")
        time.sleep(self.down_seconds)

    def heal(self):
        if self.lab.cluster.broker(self.victim)["state"] == "stopped":
            self.lab.start_broker(self.victim)


class KillController(Kill):
    """kill -9 of the active controller."""

    def __init__(self, lab, chance):
        super().__init__(lab, chance)
        self.victim = lab.controller() or 0


class RollingRestart(Fault):
    """One after the other, each when all is well again."""

    def __str__(self):
        return "RollingRestart"

    def run(self):
        for broker in ALL:
            before = self.lab.pid(broker)
            self.lab.restart_broker(broker)
            self.seen(lambda b=broker, p=before: self.lab.pid(b) not in (None, p),
                      f"another process of broker {broker}")
            self.lab.settle()


class Reassign(Fault):
    """A partition gives up a replica and gets it back, with another leader, while it is in use."""

    def __init__(self, lab, chance):
        super().__init__(lab, chance)
        self.partition = chance.choice([(t, p) for t, count in TOPICS.items()
                                        for p in range(count)])
        self.order = chance.sample(ALL, len(ALL))

    def __str__(self):
        return f"Reassign of {self.partition[0]}/{self.partition[1]} to {self.order}"

    def move(self, replicas):
        topic, number = self.partition
        self.lab.admin("partition", "move", f"{topic}:{number}", "--to",
                       ",".join(map(str, replicas)))
        self.seen(lambda: set(self.told().get("replicas", [])) == set(replicas)
                  == set(self.told().get("isr", [])), f"the move to {replicas}", 60)

    def told(self):
        return self.lab.partitions().get(self.partition, {})

    def run(self):
        if self.lab.options.replicas == 3:
            self.move(self.order[:2])
            time.sleep(self.down_seconds)
        self.move(self.order[:self.lab.options.replicas])
        # The first may be the leader already, which is "not needed".
        self.lab.admin("partition", "elect", self.partition[0], "-p", self.partition[1])
        self.seen(lambda: self.told().get("leader") == self.order[0], "its new leader")

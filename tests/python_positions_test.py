"""The Python client's consumer: start offsets, and commits that get no response."""

import types

import pytest

from tests import python_consumer_test
from tests.python_client_fakes import Group, Lost

read = python_consumer_test.read


class NotConnected(Lost):
    def details(self):
        return "failed to connect to all addresses"


class Hanging(Group):
    """Its first commit fails after `seconds`."""

    def __init__(self, clock, seconds, failure):
        super().__init__()
        self.clock = clock
        self.seconds = seconds
        self.failure = failure

    def OffsetCommit(self, request, timeout):
        if self.failure is None:
            return super().OffsetCommit(request, timeout)
        self.clock.sleep(self.seconds)
        failure, self.failure = self.failure, None
        raise failure


@pytest.fixture
def clock(monkeypatch):
    """A fake clock for moldau.cluster."""
    now = [0.0]

    def sleep(seconds):
        now[0] += seconds

    clock = types.SimpleNamespace(monotonic=lambda: now[0], sleep=sleep)
    monkeypatch.setattr("moldau.cluster.time", clock)
    return clock


@pytest.mark.parametrize(("seconds", "failure", "left"), [
    (10, Lost, ["member"]),
    (0, Lost, []),  # the broker is down
    (10, NotConnected, []),
])
def test_a_member_rejoins_after_a_commit_that_may_be_applied_late(read, clock, seconds, failure, left):
    """The late commit would rewind the group, unless its member has left."""
    group = Hanging(clock, seconds, failure)
    with read(group, "topic", group="readers") as consumer:
        assert next(consumer).offset == 0
        consumer.commit()
        assert group.committed == {0: 1}, "by the second try"
        assert next(consumer).offset == 1
        assert (group.left, len(group.calls)) == (left, 1 + len(left))
        consumer.commit()
        assert group.committed == {0: 2}


def test_a_manual_assignment_survives_a_commit_that_may_be_applied_late(read, clock):
    group = Hanging(clock, 10, Lost)
    with read(group, group="readers") as consumer:
        consumer.assign("topic")
        assert next(consumer).offset == 0
        consumer.commit()
        assert next(consumer).offset == 1
        assert consumer.assignment() == [("topic", 0)]


@pytest.mark.parametrize("place", ["earliest", 1.5, -3])
def test_an_invalid_position_is_rejected_with_the_valid_choices(read, place):
    with read(Group()) as consumer:
        with pytest.raises(ValueError, match="give an offset, moldau.OLDEST"):
            consumer.assign("topic", start=place)
        consumer.assign("topic")
        with pytest.raises(ValueError, match="give an offset, moldau.OLDEST"):
            consumer.seek("topic", place)
        assert next(consumer).offset == 0


def start_at_the_end(consumer):
    while not consumer.assignment() or consumer.position("topic", 0) < 0:
        assert consumer.poll(0.01) == []
    assert consumer.position("topic", 0) == 3


@pytest.mark.parametrize("group", ["", "readers"])
def test_latest_skips_existing_records(read, group):
    topic = Group()
    with read(topic, "topic", group=group, auto_offset_reset="latest") as consumer:
        start_at_the_end(consumer)
        topic.end = 5
        topic.retry_waiting()
        assert next(consumer).offset == 3


def test_latest_does_not_skip_the_records_of_a_partition_that_is_added(read):
    group = Group()
    with read(group, "topic", group="readers", auto_offset_reset="latest") as consumer:
        group.partitions = 2
        assert next(consumer)[1:3] == (1, 0)


def test_latest_does_not_skip_again_in_a_rebalance_before_the_first_commit(read):
    group = Group()
    with read(group, "topic", group="readers", auto_offset_reset="latest") as consumer:
        start_at_the_end(consumer)
        group.end = 5
        group.send_reply(revoked=True)
        assert (next(consumer).offset, len(group.calls)) == (3, 2)


@pytest.mark.parametrize(("reset", "committed", "first"), [("latest", 1, 1), ("earliest", 99, 0)])
def test_auto_offset_reset_applies_only_without_a_valid_committed_offset(read, reset, committed, first):
    group = Group()
    group.committed = {0: committed}
    with read(group, "topic", group="readers", auto_offset_reset=reset) as consumer:
        assert next(consumer).offset == first
    with pytest.raises(ValueError, match="give 'earliest', 'latest' or None"):
        read(group, auto_offset_reset="newest")

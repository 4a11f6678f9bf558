"""Clients that speak old versions, with a broker that has to ask the active controller."""

from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.wire import Body


def test_they_delete_topics_through_any_broker(three):
    three.start()
    for broker in ALL:
        three("topic", "create", f"old-{broker}")
        with three.connect(broker) as connection:
            answer = connection.call(
                Body("DeleteTopics", 3).array([f"old-{broker}"], Body.string).i32(30_000))
        answer.i32()
        assert answer.array(lambda a: (a.string(), a.i16())) == [(f"old-{broker}", 0)]
    wait_until(lambda: "old-" not in three("topic", "list").out, "the topics are gone")


def test_they_change_features_through_any_broker(three):
    """Version 0 asks for a downgrade by a flag, and is told of each feature."""
    three.start()
    for broker in ALL:
        for level, downgrade in ((1, True), (2, False)):
            with three.connect(broker) as connection:
                body = Body("UpdateFeatures", 0).i32(30_000)
                body.array([("metadata.version", level, downgrade)],
                           lambda b, u: b.string(u[0]).i16(u[1]).i8(u[2]).tags())
                answer = connection.call(body.tags())
            answer.i32()
            assert (answer.i16(), answer.string()) == (0, None)
            told = answer.array(lambda a: (a.string(), a.i16(), a.string(), a.tags())[:3])
            assert told == [("metadata.version", 0, None)]

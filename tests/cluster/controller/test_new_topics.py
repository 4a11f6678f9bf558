"""A topic that is created through one broker and then queried at the others."""

from tests.support import calls
from tests.support.cluster_state import ALL


def test_a_new_topic_is_known_everywhere(three):
    """A client queries other brokers next, and many show UNKNOWN_TOPIC_OR_PARTITION to their user."""
    three.start()
    connections = [three.connect(broker) for broker in ALL]
    for i in range(60):
        topic = f"new-{i}"
        assert calls.create_topics(connections[i % 3], topic) == [0]
        other = connections[(i + 1) % 3]
        assert calls.metadata(other, topic, create=False) == [0]
        leader = calls.leaders(other, topic)[0]
        assert calls.end_offset(connections[leader], topic) == (0, 0)
    assert calls.metadata(connections[0], "missing", create=False) == [3]

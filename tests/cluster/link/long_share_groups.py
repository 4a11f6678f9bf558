"""A share group moves from Apache Kafka."""

from tests.cluster.link.test_share_groups import check_move
from tests.harness.local import Cluster
from tests.support.link import SourceKafka


def test_a_share_group_moves_from_kafka(kafka: SourceKafka, destination: Cluster) -> None:
    check_move(kafka, kafka.addresses(), destination, "queue")

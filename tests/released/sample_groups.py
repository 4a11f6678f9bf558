"""The newer group types in a sample: a consumer group with a member, and a share group with records in flight."""

from tests.harness.waiting import wait_until
from tests.support.calls import leaders
from tests.support.share import ACCEPT, REJECT, RELEASE, Member
from tests.support.share_group import Group
from tests.support.wire import Body

TOPIC, CONSUMER_GROUP, SHARE_GROUP = "jobs", "shipping", "workers"
# The stored member must outlast the test.
OPTIONS = ("--set=group.consumer.session.timeout.ms=3600000", "--set=group.consumer.max.session.timeout.ms=3600000",
           "--set=share.coordinator.state.topic.num.partitions=3")


def join_consumer_group(cluster, group, topic):
    def joins(broker):
        request = Body("ConsumerGroupHeartbeat", 1).string(group, "member").i32(0).string(None, None).i32(60_000)
        request.array([topic], Body.string).string(None, None).array([])
        with cluster.connect(broker) as connection:
            response = connection.call(request.tags())
        return (response.i32(), response.i16()) == (0, 0)
    wait_until(lambda: any(joins(broker) for broker in range(cluster.brokers)), "a member joins")


def listed(cluster):
    def described(name):
        group, = cluster("group", "describe", name, "-o", "json").json
        return {key: group[key] for key in ("type", "members", "partitions")}
    return {"groups": [described(CONSUMER_GROUP), described(SHARE_GROUP)],
            "config": cluster("group", "config", SHARE_GROUP, "-o", "json").json}


def acquire(cluster, *acknowledgements):
    """Returns the delivery count of each available offset."""
    group = Group(cluster, SHARE_GROUP)
    topic_id = group.join(TOPIC)
    with cluster.connect() as bootstrap, cluster.connect(leaders(bootstrap, TOPIC)[0]) as connection:
        member = Member(connection, SHARE_GROUP, "ann", topic_id)
        acquired = wait_until(lambda: member.fetch().acquired, "records are acquired")
        if acknowledgements:
            assert member.acknowledge(*acknowledgements) == 0
    group.heartbeat(-1)
    return {offset: count for first, last, count in acquired for offset in range(first, last + 1)}


def write(cluster):
    cluster("topic", "create", TOPIC, "-p", 1, "--set=retention.ms=-1")
    cluster.produce(TOPIC, [f"job-{number}" for number in range(8)])
    cluster("group", "seek", CONSUMER_GROUP, TOPIC, "--to", 3)
    join_consumer_group(cluster, CONSUMER_GROUP, TOPIC)
    cluster("group", "config", SHARE_GROUP, "--set", "share.auto.offset.reset=earliest")
    acquire(cluster, (0, 1, ACCEPT), (2, 3, RELEASE), (4, 4, REJECT), (5, 6, ACCEPT), (7, 7, RELEASE))
    return listed(cluster)


def check_redelivery(cluster):
    assert acquire(cluster) == {2: 2, 3: 2, 7: 2}

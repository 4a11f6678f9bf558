"""The records of a share group on three brokers: ShareFetch, ShareAcknowledge and dead letters."""

from tests.cluster.conftest import OPEN_AND_SECURE
from tests.harness.waiting import wait_until
from tests.support import calls
from tests.support.cluster_state import ALL
from tests.support.share import ACCEPT, REJECT, RELEASE, Member
from tests.support.share_group import Group
from tests.support.web import Metrics
from tests.support.wire import Body

NOT_LEADER, INVALID_RECORD_STATE, SESSION_NOT_FOUND = 6, 121, 122
GROUP = "workers"
GROUP_RESOURCE = 32


def set_group_configs(cluster, configs):
    body = Body("IncrementalAlterConfigs", 0).length(1).i8(GROUP_RESOURCE).string(GROUP)
    body.array(configs.items(), lambda b, config: b.string(config[0]).i8(0).string(config[1])).i8(0)
    for broker in ALL:  # a broker responds once it has applied the change
        with cluster.connect(broker) as connection:
            response = connection.call(body)
            response.i32(), response.length()
            assert (response.i16(), response.string()) == (0, None)


def start(cluster, *settings):
    """Broker 1 leads `jobs`, which has ten records. Returns the topic's id."""
    cluster.start("--set=share.coordinator.state.topic.num.partitions=1", "--set=balancer.enable=false",
                  "--set=share.coordinator.write.timeout.ms=50000", "--set=offsets.topic.num.partitions=1", *settings)
    with cluster.connect() as connection:
        calls.create_on(connection, "jobs", [1, 2, 0])
    cluster.produce("jobs", [f"job-{i}" for i in range(10)])
    set_group_configs(cluster, {"share.auto.offset.reset": "earliest", "errors.deadletterqueue.topic.name": "dlq.jobs",
                                "errors.deadletterqueue.copy.record.enable": "true"})
    return Group(cluster, GROUP).join("jobs")


@OPEN_AND_SECURE
def test_a_new_leader_continues_the_deliveries_and_the_dead_letters(three):
    topic = start(three)
    with three.connect(0) as connection:
        moved = Member(connection, GROUP, "ann", topic).fetch()
        assert (moved.error, moved.leader) == (NOT_LEADER, 1)
    with three.connect(1) as connection:
        ann = Member(connection, GROUP, "ann", topic)
        fetched = ann.fetch()
        assert fetched.acquired == [(0, 9, 1)]
        assert b"job-9" in fetched.records
        assert ann.acknowledge((0, 2, ACCEPT), (3, 3, REJECT), (4, 5, RELEASE), (8, 9, ACCEPT)) == 0
        three.local("kill", 1)  # there is no dead-letter topic yet, so offset 3 is left to the next leader
    with three.connect() as connection:
        [leader] = wait_until(lambda: {0, 2} & {calls.leaders(connection, "jobs")[0]}, "another broker leads")
        calls.create_on(connection, "dlq.jobs", [2 - leader, leader])
    with three.connect(leader) as connection:
        ann = Member(connection, GROUP, "ann", topic)
        assert wait_until(lambda: ann.fetch().acquired, "the new leader serves") == [(4, 5, 2), (6, 7, 1)]
        assert ann.acknowledge((8, 8, ACCEPT)) == INVALID_RECORD_STATE
        assert three.consume("dlq.jobs") == []
        three("topic", "alter", "dlq.jobs", "-c", "errors.deadletterqueue.group.enable=true")
        assert ann.acknowledge((4, 7, ACCEPT)) == 0
        assert wait_until(lambda: three.consume("dlq.jobs"), "the dead letter is written") == ["job-3"]
        if not three.secure:
            labels = {"sharegroup": GROUP, "topic": "jobs", "partition": "0"}
            wait_until(lambda: Metrics(three, leader)("moldau_share_lag", **labels) == 0, "the group has no lag")
            assert Metrics(three, leader)("moldau_share_dead_letters_total", sharegroup=GROUP) == 1

        group = Group(three, GROUP)
        group.heartbeat(-1)
        assert group.alter("jobs", 7) == 0
        assert Member(connection, GROUP, "bob", topic).fetch().acquired == [(7, 9, 1)]
        assert group.alter("jobs", 11) == 0
        assert group.offsets() == {"jobs": (11, -1, 0)}, "a start offset beyond the end has no lag"


def test_sessions_work_behind_one_address_and_end_with_their_connection(three):
    topic = start(three, f"--set=single.endpoint={three.address()}",
                  "--set=errors.deadletterqueue.auto.create.topics.enable=true")
    with three.connect(2) as other:
        bob = Member(other, GROUP, "bob", topic)
        with three.connect(0) as connection:
            ann = Member(connection, GROUP, "ann", topic)
            assert ann.fetch(max_records=4).acquired == [(0, 3, 1)]
            assert ann.fetch(max_records=4).acquired == [(4, 7, 1)]
            assert ann.fetch((0, 2, ACCEPT), (3, 3, REJECT)).acquired == [(8, 9, 1)]
            assert bob.fetch(wait_ms=0).acquired == []
        assert bob.fetch().acquired == [(4, 9, 2)]
        wait_until(lambda: Metrics(three, 1)("moldau_share_dead_letters_total", sharegroup=GROUP) == 1,
                   "the dead-letter topic is created and written to")

        three("partition", "move", "jobs:0", "--to", "2,0")
        wait_until(lambda: bob.fetch(wait_ms=100).error == SESSION_NOT_FOUND, "the session at the old leader ends")
        bob = Member(other, GROUP, "bob", topic)
        assert wait_until(lambda: bob.fetch().acquired, "the new leader serves") == [(4, 9, 2)]


def test_a_dead_letter_that_does_not_fit_is_logged(three):
    topic = start(three)
    three("topic", "create", "dlq.jobs", "-c", "errors.deadletterqueue.group.enable=true",
          "-c", "max.message.bytes=500")
    three.produce("jobs", ["x" * 600])
    with three.connect(1) as connection:
        ann = Member(connection, GROUP, "ann", topic)
        assert ann.fetch(max_records=11).acquired == [(0, 10, 1)]
        assert ann.acknowledge((10, 10, REJECT)) == 0
    wait_until(lambda: "[dlq.jobs] dead letters lack values" in three.log(1), "the leader warns")

#include <gmock/gmock.h>

#include "replication/partition_fixture.h"

namespace replication {
namespace {

using namespace std::chrono_literals;
using replication::testing::assigned;
using replication::testing::kBrokerEpoch;
using ::testing::ElementsAre;

class HandoverTest : public PartitionTest {
  protected:
    void move(const replica::Assignment& next) {
        partition->assign_after_handover(next, shards.at(0).now() + 1000, [this] { moved = true; });
        shards.settle();
    }
    bool has_moved() {
        shards.pass(0ms);
        return moved;
    }
    replica::Attach attach_of_broker_1(base::LeaderEpoch epoch) {
        return {.from = {1}, .broker_epoch = kBrokerEpoch, .epoch = epoch, .session = 1};
    }

    bool moved = false;
};

/// Broker 0 leads, and has acknowledged two records that broker 1 lacks.
class LeaderHandoverTest : public HandoverTest {
  protected:
    LeaderHandoverTest() {
        partition->assign(assigned(1, 1, {0, 1}, {0, 1}));
        partition->receive(attach_of_broker_1(1));
        append("a", 2, Acks::leader);
        EXPECT_THAT(take_done(), ElementsAre("a=0-1"));
    }
    void acknowledge(base::Offset end) {
        partition->receive(replica::Acknowledgement{{1}, kBrokerEpoch, 1, 1, end, end});
    }

    const replica::Assignment next = assigned(2, 2, {0, 1}, {1, 0});
};

TEST_F(LeaderHandoverTest, ItFeedsItsSuccessorAndThenReleasesIt) {
    move(next);
    append("b", 1, Acks::leader);
    EXPECT_THAT(take_done(), ElementsAre("b!6"));
    acknowledge(1);
    EXPECT_FALSE(has_moved());
    EXPECT_TRUE(partition->replica().attached({1}));
    peers.sent.clear();
    acknowledge(2);
    EXPECT_TRUE(has_moved());
    EXPECT_FALSE(partition->leading());
    EXPECT_EQ(std::get<replica::AttachReply>(peers.sent.at(0).second).epoch, 2);
}

TEST_F(LeaderHandoverTest, ItDoesNotWaitIfTheSuccessorHasAllThatWasAcknowledged) {
    acknowledge(2);
    append("b", 1, Acks::all);
    move(next);
    EXPECT_TRUE(moved);
    EXPECT_THAT(take_done(), ElementsAre("b!6"));
}

TEST_F(LeaderHandoverTest, ItWaitsOnlyUntilTheDeadline) {
    move(next);
    shards.pass(999ms);
    EXPECT_FALSE(moved);
    shards.pass(1ms);
    EXPECT_TRUE(moved);
    EXPECT_FALSE(partition->leading());
}

TEST_F(LeaderHandoverTest, ItWaitsForASuccessorThatHasYetToAttach) {
    partition->assign(assigned(2, 2, {0, 1}, {0, 1}));
    move(assigned(3, 3, {0, 1}, {1, 0}));
    EXPECT_FALSE(has_moved());
}

TEST_F(LeaderHandoverTest, ItWaitsForASuccessorThatMustTruncateFirst) {
    partition->assign(assigned(2, 2, {0, 1}, {0, 1}));
    auto attach = attach_of_broker_1(2);
    attach.last_epoch = 1;
    attach.end = 5;
    peers.sent.clear();
    partition->receive(attach);
    const auto& reply = std::get<replica::AttachReply>(peers.sent.at(0).second);
    ASSERT_TRUE(std::holds_alternative<replica::Diverged>(reply.outcome));
    move(assigned(3, 3, {0, 1}, {1, 0}));
    EXPECT_FALSE(has_moved());
}

TEST_F(LeaderHandoverTest, ItDoesNotWaitIfItHasResigned) {
    move(assigned(2, 2, {0, 1}, {1}));
    EXPECT_TRUE(moved);
}

TEST_F(LeaderHandoverTest, ItStopsWaitingWhenTheStreamBreaks) {
    move(next);
    partition->follower_lost({1});
    EXPECT_TRUE(has_moved());
}

TEST_F(HandoverTest, ALeaderThatResignsForItsSlowDiskAcknowledgesNoMore) {
    dir = std::make_shared<LogDir>(shards, disk, "/data", 0);
    reopen({}, -1);
    partition->assign(assigned(1, 1, {0, 1, 2}, {0, 1, 2}));
    auto attach = attach_of_broker_1(1);
    partition->receive(attach);
    attach.from = {2};
    partition->receive(attach);
    append("waiting", 1, Acks::all);
    dir->set_speed(LogDir::Speed::slow);
    partition->tick();
    EXPECT_EQ(peers.proposals.size(), 1u);
    EXPECT_THAT(take_done(), ElementsAre("waiting!6")) << "the new row may never arrive";
    append("a", 1, Acks::leader);
    partition->set_in_session(false);
    append("b", 1, Acks::leader);
    EXPECT_THAT(take_done(), ElementsAre("a!6", "b=1-1"))
        << "nobody is elected without a controller";
}

TEST_F(LeaderHandoverTest, APredecessorWithAnEmptyEpochLearnsAtOnceWhereToTruncate) {
    partition->assign(assigned(2, 2, {0, 1}, {1, 0}));
    auto early = attach_of_broker_1(3);
    early.last_epoch = 2;
    early.end = 2;
    partition->receive(early);
    peers.sent.clear();
    partition->assign(assigned(3, 3, {0, 1}, {0, 1}));
    const auto& reply = std::get<replica::AttachReply>(peers.sent.at(0).second);
    ASSERT_TRUE(std::holds_alternative<replica::Diverged>(reply.outcome));
    EXPECT_EQ(std::get<replica::Diverged>(reply.outcome).known.end, 2);
}

/// Broker 0 follows broker 1, and is elected.
class SuccessorHandoverTest : public HandoverTest {
  protected:
    SuccessorHandoverTest() {
        partition->assign(assigned(1, 1, {0, 1}, {1, 0}));
        session = peers.last<replica::Attach>().session;
        partition->receive(replica::AttachReply{1, session, replica::Accepted{}});
        EXPECT_TRUE(partition->replica().following());
    }

    uint64_t session = 0;
    replica::Assignment next = assigned(2, 2, {0, 1}, {0, 1});
};

TEST_F(SuccessorHandoverTest, ItTakesRecordsUntilItIsReleased) {
    move(next);
    auto records = batch(2);
    kafka::BatchEditor(records).set_leader_epoch(1);
    partition->receive(replica::Offer{.epoch = 1, .session = session}, records);
    EXPECT_FALSE(has_moved());
    partition->receive(replica::AttachReply{.epoch = 2, .outcome = {}});
    ASSERT_TRUE(has_moved());
    ASSERT_TRUE(partition->leading());
    EXPECT_EQ(partition->replica().epoch_start(), 2);
}

TEST_F(SuccessorHandoverTest, ALeaderOfAnOlderReleaseReleasesItByAttaching) {
    partition->receive(attach_of_broker_1(2));
    move(next);
    EXPECT_TRUE(moved);
}

TEST_F(SuccessorHandoverTest, ItWaitsForALeaderThatShutsDown) {
    next = assigned(2, 2, {0, 1}, {0});
    next.brokers[{1}] = {.epoch = kBrokerEpoch, .active = false, .shutting_down = true};
    move(next);
    EXPECT_FALSE(has_moved());
    partition->leader_lost();
    EXPECT_TRUE(has_moved());
}

TEST_F(SuccessorHandoverTest, ItWaitsForALeaderThatIsNoReplicaAnyMore) {
    move(assigned(2, 2, {0}, {0}));
    EXPECT_FALSE(has_moved());
}

TEST_F(SuccessorHandoverTest, ItDoesNotWaitForALeaderThatHasResigned) {
    move(assigned(2, 2, {0, 1}, {0}));
    EXPECT_TRUE(moved);
}

TEST_F(SuccessorHandoverTest, AFailoverDoesNotWait) {
    next = assigned(2, 2, {0, 1}, {0});
    next.brokers[{1}].active = false;
    move(next);
    EXPECT_TRUE(moved);
    EXPECT_TRUE(partition->leading());
}

}  // namespace
}  // namespace replication

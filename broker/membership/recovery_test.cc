#include "controller/quorum/recovery.h"

#include <gmock/gmock.h>

#include "broker/membership/recovery_guard.h"
#include "broker/membership/recovery_plan.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "controller/rpc/wire.h"
#include "storage/store/memory_store.h"

namespace broker {
namespace {

using controller::rpc::JoinReply;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

raft::Member old_disk(int32_t id) { return {id, {1, 1}}; }
raft::Member new_disk(int32_t id) { return {id, {2, 2}}; }

/// Node 0 has survived the voters 1 and 2. Node 3 is a broker.
class ForcedRecoveryTest : public ::testing::Test {
  protected:
    ForcedRecoveryTest() {
        const base::TopicId topic{1, 1};
        const base::BrokerId b0{0}, b1{1}, b3{3};
        survivor.self = old_disk(0);
        survivor.end.position = {20, 2};
        for (const int32_t id : {0, 1, 2}) survivor.end.configuration.voters[old_disk(id)] = "a:1";
        survivor.end.configuration.learners[old_disk(3)] = "a:1";
        survivor.image = *metadata::image_of(
            {metadata::cluster_record("c"), metadata::topic_record("t", topic),
             metadata::partition_record(topic, {.index = 0, .replicas = {b0, b1}, .isr = {b0, b1}}),
             metadata::partition_record(topic, {.index = 1, .replicas = {b0, b1}, .isr = {b1}}),
             metadata::partition_record(topic,
                                        {.index = 2, .replicas = {b1, b3}, .isr = {b1, b3}})},
            {20, 2});
    }
    JoinReply& responds(const raft::Member& member, std::optional<raft::Position> last) {
        return *(peers[member.id] =
                     JoinReply{.cluster_id = "c", .self = member, .refusal = "", .last = last});
    }
    RecoveryPlan plan() const { return plan_recovery(survivor, peers); }
    std::string refusal() const { return base::message(plan().refusal); }

    Survivor survivor;
    JoinReplies peers;
    const raft::Recovery first{1, new_disk(1), {}, {20, 2}};
    Settings settings;
    storage::MemoryStore store;
    RecoveryGuard guard{settings, store};
};

TEST_F(ForcedRecoveryTest, ThePlanCountsOnlyKnownSurvivors) {
    responds(new_disk(1), raft::Position{});
    peers[3] = base::unavailable("refused");
    EXPECT_EQ(refusal(), "");
    EXPECT_THAT(plan().out_of_sync, ElementsAre("t-1"));
    EXPECT_THAT(plan().without_replica, ElementsAre("t-2"));
    responds(old_disk(3), raft::Position{25, 1});
    EXPECT_EQ(refusal(), "");
    EXPECT_EQ(plan().in_sync, 2u);
}

TEST_F(ForcedRecoveryTest, APeerOfAnOlderReleaseIsUnknown) {
    peers[3] = controller::rpc::decode_join_reply(encode(responds(old_disk(3), std::nullopt)));
    EXPECT_EQ(peers[3]->recovery, raft::Recovery{});
    EXPECT_EQ(plan().peers.at(0).state, RecoveryPlan::PeerState::unknown);
}

TEST_F(ForcedRecoveryTest, IsRefusedIfThereIsABetterWay) {
    responds(old_disk(3), raft::Position{21, 2});
    EXPECT_THAT(refusal(), HasSubstr("node 3 has newer metadata"));
    responds(old_disk(1), raft::Position{20, 2});
    EXPECT_THAT(refusal(), HasSubstr("2 of 3 voters"));
    peers[3]->has_leader = true;
    EXPECT_THAT(refusal(), HasSubstr("has an active controller"));
}

TEST_F(ForcedRecoveryTest, CoversOnlyLogsOfItsParent) {
    EXPECT_TRUE(first.covers({}, {20, 2}));
    EXPECT_FALSE(first.covers({}, {21, 2}));
    const raft::Recovery second{2, {1, {3, 3}}, first.founder.incarnation, {1000, 1000}};
    EXPECT_TRUE(second.covers(first, {999, 1000}));
    EXPECT_FALSE(second.covers({}, {21, 2}));
}

TEST_F(ForcedRecoveryTest, OfTwoRunningRivalsExactlyOneYields) {
    const raft::Recovery rival{1, new_disk(2), {}, {20, 2}};
    EXPECT_NE(first.supersedes(rival, false), rival.supersedes(first, false));
}

TEST_F(ForcedRecoveryTest, AMemberOfTheOldQuorumStopsAndRemembers) {
    JoinReply& reply = responds(new_disk(1), raft::Position{1000, 1000});
    reply.recovery = first;
    EXPECT_TRUE(absl::IsAborted(guard.observe(reply, false)));
    EXPECT_TRUE(quorum::load_recovery(store)->superseded());
    EXPECT_EQ(quorum::load_recovery(store)->latest, first);
}

TEST_F(ForcedRecoveryTest, OneEmptyDiskIsNoLostMajority) {
    ASSERT_TRUE(guard.observe(responds(new_disk(1), raft::Position{}), false).ok());
    EXPECT_EQ(guard.lost_majority(survivor.end.configuration), "");
    ASSERT_TRUE(guard.observe(responds(new_disk(2), raft::Position{}), false).ok());
    EXPECT_THAT(guard.lost_majority(survivor.end.configuration), HasSubstr("(1, 2)"));
}

}  // namespace
}  // namespace broker

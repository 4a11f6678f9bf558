#include "broker/rpc/group_member.h"

#include <gmock/gmock.h>

#include "broker/rpc/member_fixture.h"
#include "common/kafka/consumer_protocol.h"
#include "common/kafka/messages/leave_group.h"
#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

using Indexes = std::vector<base::PartitionIndex>;

class GroupMemberTest : public MemberFixture {
  protected:
    void SetUp() override {
        set_topic("orders", {0, 0, 0});
        set_topic("returns", {0});
        start_member("");
    }
    void start_member(const std::string& member_id) {
        assignments_.clear();
        requests_.clear();
        member_ = std::make_shared<GroupMember>(
            broker(), GroupJoinRequest{"readers", {"orders"}, member_id},
            [this](const Assignment& assignment) { assignments_.push_back(assignment); });
        broker_destroyed_ = false;
        member_->join();
    }

    kafka::JoinGroupRequest join(ErrorCode error, const std::string& member_id) {
        kafka::JoinGroupResponse response;
        response.error_code = error;
        response.member_id = member_id;
        return respond<kafka::JoinGroupRequest>(response);
    }
    /// Joins as the leader of a group of two. SyncGroup returns `assigned`, which may be anything.
    kafka::SyncGroupRequest join_as_leader(const kafka::TopicPartitions& assigned) {
        find_coordinator();
        join(ErrorCode::member_id_required, "m1");
        kafka::JoinGroupResponse joined;
        joined.generation_id = 4;
        joined.leader = joined.member_id = "m1";
        joined.members.push_back({"m1", std::nullopt, kafka::subscription({"orders"})});
        joined.members.push_back({"m2", std::nullopt, kafka::subscription({"orders", "returns"})});
        respond<kafka::JoinGroupRequest>(joined);
        kafka::SyncGroupResponse synced;
        synced.assignment = kafka::assignment(assigned);
        return respond<kafka::SyncGroupRequest>(synced);
    }
    void heartbeat(ErrorCode error) {
        shards_.pass(milliseconds(2000));
        kafka::HeartbeatResponse response;
        response.error_code = error;
        const auto request = respond<kafka::HeartbeatRequest>(response);
        EXPECT_EQ(request.generation_id, 4);
    }

    std::vector<Assignment> assignments_;
    std::shared_ptr<GroupMember> member_;
};

TEST_F(GroupMemberTest, NewMemberRejoinsWithItsAssignedId) {
    find_coordinator();
    EXPECT_EQ(join(ErrorCode::member_id_required, "m1").member_id, "");
    EXPECT_EQ(join(ErrorCode::none, "m1").member_id, "m1");
}

TEST_F(GroupMemberTest, LeaderAssignsPartitionsAndReportsItsOwn) {
    const auto request = join_as_leader({{"orders", 0}, {"orders", 1}, {"secrets", 0}});
    ASSERT_THAT(request.assignments, SizeIs(2));
    EXPECT_EQ(request.assignments[0].assignment, kafka::assignment({{"orders", 0}, {"orders", 1}}));
    EXPECT_EQ(request.assignments[1].assignment,
              kafka::assignment({{"orders", 2}, {"returns", 0}}));
    ASSERT_THAT(assignments_, SizeIs(1));
    EXPECT_EQ(assignments_[0].member_id, "m1");
    EXPECT_EQ(assignments_[0].generation, 4);
    EXPECT_EQ(assignments_[0].partitions.at("orders"), (Indexes{0, 1}));
    EXPECT_THAT(assignments_[0].partitions, SizeIs(1)) << "it has not asked for another topic";
}

TEST_F(GroupMemberTest, LeavesTheGroupWhenTheCallEnds) {
    join_as_leader({{"orders", 0}});
    member_->end(false);
    member_ = nullptr;
    EXPECT_FALSE(broker_destroyed_) << "it counts until the group knows";
    const auto leave = respond<kafka::LeaveGroupRequest>(kafka::LeaveGroupResponse{});
    ASSERT_THAT(leave.members, SizeIs(1));
    EXPECT_EQ(leave.members[0].member_id, "m1");
    EXPECT_TRUE(broker_destroyed_);
    EXPECT_THAT(assignments_, SizeIs(1));
}

TEST_F(GroupMemberTest, DoesNotLeaveAfterTheBrokerStalled) {
    join_as_leader({{"orders", 0}});
    shards_.pass(milliseconds(5000));
    member_->end(false);
    EXPECT_THAT(requests_, SizeIs(1)) << "a heartbeat, and nothing in its client's name";
}

TEST_F(GroupMemberTest, LeavesWithAnIdAssignedAfterTheCallEnded) {
    find_coordinator();
    member_->end(false);
    EXPECT_THAT(requests_, SizeIs(1)) << "there is nobody to leave yet";
    join(ErrorCode::member_id_required, "m1");
    const auto leave = respond<kafka::LeaveGroupRequest>(kafka::LeaveGroupResponse{});
    EXPECT_EQ(leave.members.at(0).member_id, "m1");
    EXPECT_THAT(assignments_, IsEmpty());
}

TEST_F(GroupMemberTest, RejoiningMemberKeepsItsId) {
    join_as_leader({{"orders", 0}});
    member_->end(true);
    EXPECT_THAT(requests_, IsEmpty()) << "the broker stops";

    start_member("");
    join_as_leader({{"orders", 0}});
    heartbeat(ErrorCode::rebalance_in_progress);
    ASSERT_THAT(assignments_, SizeIs(2));
    EXPECT_TRUE(assignments_[1].revoked);
    EXPECT_EQ(assignments_[1].member_id, "m1");
    member_->end(false);
    EXPECT_THAT(requests_, IsEmpty());

    start_member("m1");
    find_coordinator();
    EXPECT_EQ(join(ErrorCode::none, "m1").member_id, "m1");
}

TEST_F(GroupMemberTest, NewPartitionsTriggerARebalance) {
    join_as_leader({{"orders", 0}});
    heartbeat(ErrorCode::none);
    EXPECT_THAT(assignments_, SizeIs(1));
    set_topic("returns", {0, 0});
    heartbeat(ErrorCode::none);
    ASSERT_THAT(assignments_, SizeIs(2));
    EXPECT_TRUE(assignments_[1].revoked);
}

TEST_F(GroupMemberTest, UnknownMemberJoinsAsANewOne) {
    join_as_leader({{"orders", 0}});
    heartbeat(ErrorCode::unknown_member_id);
    ASSERT_THAT(assignments_, SizeIs(2));
    EXPECT_TRUE(assignments_[1].revoked);
    EXPECT_EQ(assignments_[1].member_id, "");

    start_member("forgotten");
    find_coordinator();
    EXPECT_EQ(join(ErrorCode::unknown_member_id, "forgotten").member_id, "forgotten");
    shards_.pass(milliseconds(200));
    find_coordinator();
    EXPECT_EQ(join(ErrorCode::member_id_required, "m3").member_id, "");
}

TEST_F(GroupMemberTest, FailsIfTheClientDoesNotRejoinInTime) {
    join_as_leader({{"orders", 0}});
    heartbeat(ErrorCode::rebalance_in_progress);
    for (int i = 0; i < 30; ++i) heartbeat(ErrorCode::rebalance_in_progress);
    EXPECT_THAT(assignments_, SizeIs(2));
    shards_.pass(milliseconds(2000));
    ASSERT_THAT(assignments_, SizeIs(3));
    EXPECT_EQ(assignments_[2].error.code, ErrorCode::unknown_member_id);
    EXPECT_EQ(shards_.timers(), 0u);
}

TEST_F(GroupMemberTest, ReportsLossOfAccessToTheGroup) {
    join_as_leader({{"orders", 0}});
    heartbeat(ErrorCode::coordinator_not_available);
    EXPECT_THAT(assignments_, SizeIs(1)) << "another one takes over";
    heartbeat(ErrorCode::group_authorization_failed);
    ASSERT_THAT(assignments_, SizeIs(2));
    EXPECT_EQ(assignments_[1].error.code, ErrorCode::group_authorization_failed);
    EXPECT_EQ(shards_.timers(), 0u);
}

TEST_F(GroupMemberTest, FailsWhenJoinRetriesTimeOut) {
    for (int times = 0; assignments_.empty() && times < 10'000; ++times) {
        find_coordinator();
        join(ErrorCode::coordinator_not_available, "");
        ASSERT_THAT(requests_, IsEmpty()) << "it pauses";
        shards_.pass(milliseconds(200));
    }
    ASSERT_THAT(assignments_, SizeIs(1));
    EXPECT_EQ(assignments_[0].error.code, ErrorCode::coordinator_not_available);
    EXPECT_THAT(requests_, IsEmpty());
    EXPECT_EQ(shards_.timers(), 0u);
}

TEST_F(GroupMemberTest, ReportsFatalErrorsImmediately) {
    find_coordinator();
    join(ErrorCode::inconsistent_group_protocol, "");
    ASSERT_THAT(assignments_, SizeIs(1));
    EXPECT_EQ(assignments_[0].error.code, ErrorCode::inconsistent_group_protocol);
}

TEST(JoinGroupRequests, RejectsInvalidRequests) {
    moldau::broker::v1::JoinGroupRequest request;
    request.set_group_id("readers");
    const auto is_rejected = [&request] {
        base::Bytes bytes(request.ByteSizeLong());
        request.SerializeToArray(bytes.data(), static_cast<int>(bytes.size()));
        return absl::IsInvalidArgument(read_join_group(bytes).status());
    };
    EXPECT_TRUE(is_rejected()) << "no topics";
    for (int i = 0; i < 1000; ++i) request.add_topics("t" + std::to_string(i));
    EXPECT_FALSE(is_rejected());
    request.add_topics("t1000");
    EXPECT_TRUE(is_rejected()) << "too many";
    request.clear_topics();
    request.add_topics("no/topic");
    EXPECT_TRUE(is_rejected());
    request.set_topics(0, "orders");
    request.set_group_id(std::string(0x8000, 'g'));
    EXPECT_TRUE(is_rejected());
}

TEST(JoinGroupReplies, EachPartitionNamesItsTopic) {
    Assignment assignment;
    assignment.member_id = "m1";
    assignment.partitions = {{"orders", {0, 2}}, {"returns", {}}};
    const auto bytes = encode(assignment);
    moldau::broker::v1::JoinGroupReply reply;
    ASSERT_TRUE(reply.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())));
    std::vector<std::string> topics;
    for (const auto& row : reply.partitions()) topics.push_back(row.topic());
    EXPECT_THAT(topics, ElementsAre("orders", "orders"));
    EXPECT_EQ(reply.partitions(1).partition(), 2);
    EXPECT_EQ(reply.member_id(), "m1");
}

}  // namespace
}  // namespace broker::rpc

#include "broker/rpc/consumer_member.h"

#include <gmock/gmock.h>

#include "broker/rpc/member_fixture.h"
#include "common/kafka/grpc_member.h"
#include "common/kafka/messages/leave_group.h"

namespace broker::rpc {
namespace {

using kafka::ErrorCode;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

class ConsumerMemberTest : public MemberFixture {
  protected:
    using Request = kafka::ConsumerGroupHeartbeatRequest;

    void start(GroupJoinRequest request = {"readers", {"orders"}, ""}) {
        replies_.clear();
        member_ = std::make_shared<ConsumerMember>(
            broker(), std::move(request),
            [this](const Assignment& one) { replies_.push_back(one); },
            [this] { classic_ = true; });
        member_->join();
        find_coordinator();
    }
    /// Both wait for the next heartbeat and respond to it.
    Request assign(int32_t epoch, const std::vector<int32_t>& partitions) {
        kafka::ConsumerGroupHeartbeatResponse response;
        response.member_epoch = epoch;
        response.assignment = {{{orders_, partitions}}};
        return heartbeat(response);
    }
    Request reject(ErrorCode code) {
        kafka::ConsumerGroupHeartbeatResponse response;
        response.error_code = code;
        return heartbeat(response);
    }
    Request heartbeat(const kafka::ConsumerGroupHeartbeatResponse& response) {
        shards_.pass(member_heartbeat_interval);
        return respond<Request>(response);
    }
    static std::vector<int32_t> owned_in(const Request& request) {
        if (!request.topic_partitions) return {-1};
        return request.topic_partitions->empty() ? std::vector<int32_t>()
                                                 : request.topic_partitions->front().partitions;
    }

    const base::TopicId orders_ = set_topic("orders", {0, 0, 0});
    std::vector<Assignment> replies_;
    bool classic_ = false;
    std::shared_ptr<ConsumerMember> member_;
};

TEST_F(ConsumerMemberTest, ANewEpochAloneDoesNotInterruptTheClient) {
    start();
    const auto join = assign(3, {1, 0});
    EXPECT_EQ(join.member_epoch, 0);
    EXPECT_TRUE(kafka::is_grpc_member(join.member_id));
    EXPECT_THAT(owned_in(assign(3, {0, 1})), ElementsAre(0, 1));
    EXPECT_THAT(replies_, SizeIs(1));
    assign(5, {0, 1});
    ASSERT_THAT(replies_, SizeIs(2));
    EXPECT_EQ(replies_[1].generation, 5);
    EXPECT_FALSE(replies_[1].revoked);
    member_->end(false);
    EXPECT_EQ(assign(-1, {}).member_epoch, -1);
}

TEST_F(ConsumerMemberTest, GivesUpAPartitionOnlyWhenTheClientRejoinsWithoutIt) {
    start();
    assign(3, {0, 1});
    assign(3, {0});
    ASSERT_THAT(replies_, SizeIs(2));
    const auto revoked = replies_[1];
    EXPECT_TRUE(revoked.revoked && revoked.incremental);
    EXPECT_THAT(revoked.partitions.at("orders"), ElementsAre(0));
    EXPECT_THAT(owned_in(assign(3, {0})), ElementsAre(0, 1));
    member_->end(false);
    EXPECT_THAT(requests_, IsEmpty()) << "it does not leave";

    start({"readers", {"orders"}, revoked.member_id, true, 3, revoked.partitions});
    const auto rejoin = assign(4, {0, 2});
    EXPECT_EQ(rejoin.member_id, revoked.member_id);
    EXPECT_EQ(rejoin.member_epoch, 3);
    EXPECT_THAT(owned_in(rejoin), ElementsAre(0));
    EXPECT_FALSE(replies_.at(0).revoked);
}

TEST_F(ConsumerMemberTest, RevokesImmediatelyIfARejoiningClientOwnsTooMuch) {
    start({"readers", {"orders"}, "grpc:1", true, 3, {{"orders", {0, 1}}}});
    assign(3, {1});
    EXPECT_TRUE(replies_.at(0).revoked);
}

TEST_F(ConsumerMemberTest, LeavesIfTheClientDoesNotConfirmNewPartitions) {
    start();
    assign(3, {0});
    for (int i = 0; i < 31; ++i) assign(4, {0, 1});
    EXPECT_THAT(replies_, SizeIs(2));
    assign(4, {0, 1});
    EXPECT_EQ(replies_.at(2).generation, 0);
    EXPECT_EQ(assign(-1, {}).member_epoch, -1);
}

TEST_F(ConsumerMemberTest, AFencedMemberLosesAllPartitions) {
    start();
    assign(3, {0});
    reject(ErrorCode::fenced_member_epoch);
    ASSERT_THAT(replies_, SizeIs(2));
    EXPECT_TRUE(replies_[1].revoked);
    EXPECT_EQ(replies_[1].generation, 0);
    EXPECT_THAT(replies_[1].partitions, IsEmpty());
    EXPECT_EQ(shards_.timers(), 0u);
}

TEST_F(ConsumerMemberTest, KeepsItsPartitionsWhileTheCoordinatorMoves) {
    start();
    assign(3, {0});
    reject(ErrorCode::not_coordinator);
    shards_.pass(std::chrono::milliseconds(200));
    find_coordinator();
    EXPECT_EQ(assign(3, {0}).member_epoch, 3);
    EXPECT_THAT(replies_, SizeIs(1));
}

TEST_F(ConsumerMemberTest, FallsBackIfTheGroupCannotBeUpgraded) {
    start({"readers", {"orders"}, "classic-1", true, 7});
    EXPECT_EQ(reject(ErrorCode::group_id_not_found).member_epoch, 0);
    EXPECT_TRUE(classic_);
    EXPECT_THAT(replies_, IsEmpty());
    EXPECT_THAT(requests_, IsEmpty()) << "the classic member stays";
}

TEST_F(ConsumerMemberTest, ReplacesTheClientsClassicMember) {
    start({"readers", {"orders"}, "classic-1", true, 7});
    assign(8, {});
    const auto leave = respond<kafka::LeaveGroupRequest>(kafka::LeaveGroupResponse{});
    EXPECT_EQ(leave.members.at(0).member_id, "classic-1");
}

TEST_F(ConsumerMemberTest, PrefersRangesForSeveralTopicsIfTheCoordinatorHasThem) {
    start({"readers", {"orders", "returns"}, ""});
    EXPECT_EQ(reject(ErrorCode::unsupported_assignor).server_assignor, "range");
    EXPECT_EQ(assign(1, {}).server_assignor, std::nullopt);
}

TEST_F(ConsumerMemberTest, LeavesOnlyAfterItsJoinHasArrived) {
    start();
    member_->end(false);
    EXPECT_THAT(requests_, SizeIs(1));
    assign(3, {0});
    EXPECT_EQ(assign(-1, {}).member_epoch, -1);
    EXPECT_THAT(replies_, IsEmpty());
}

TEST_F(ConsumerMemberTest, DoesNotLeaveAfterTheBrokerStalled) {
    start();
    assign(3, {0});
    shards_.pass(std::chrono::seconds(5));
    member_->end(false);
    EXPECT_EQ(assign(3, {0}).member_epoch, 3);
    EXPECT_THAT(requests_, IsEmpty());
}

}  // namespace
}  // namespace broker::rpc

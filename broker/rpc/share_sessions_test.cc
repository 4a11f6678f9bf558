#include "broker/rpc/share_sessions.h"

#include <gmock/gmock.h>

#include "broker/rpc/member_fixture.h"

namespace broker::rpc {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

/// A member with two partitions, led by brokers 1 and 2.
class ShareSessionsTest : public MemberFixture {
  protected:
    using Type = Acknowledgement::Type;

    void SetUp() override {
        const auto shared = broker();
        const auto member =
            std::make_shared<ShareMember>(shared, "workers", std::vector<std::string>{"jobs"});
        sessions_ = std::make_shared<ShareSessions>(shared, member);
        member->join();
        find_coordinator();
        heartbeat(ErrorCode::none);
    }
    kafka::ShareGroupHeartbeatRequest heartbeat(ErrorCode code) {
        kafka::ShareGroupHeartbeatResponse response;
        response.error_code = code;
        response.member_epoch = 2;
        response.assignment = {{{jobs_, {0, 1}}}};
        return respond<kafka::ShareGroupHeartbeatRequest>(response);
    }
    void fetch(milliseconds wait = milliseconds(1000)) {
        fetched_.clear();
        sessions_->fetch(
            7, wait, [this](kafka::Outcome<Acquired> one) { fetched_.push_back(std::move(one)); });
    }
    /// Both respond to the pending fetch.
    kafka::ShareFetchRequest no_records(ErrorCode code = ErrorCode::none) {
        kafka::ShareFetchResponse response;
        response.error_code = code;
        return respond<kafka::ShareFetchRequest>(response);
    }
    kafka::ShareFetchRequest records(int32_t partition) {
        kafka::ShareFetchResponse response;
        auto& topic = response.responses.emplace_back();
        topic.topic_id = jobs_;
        auto& row = topic.partitions.emplace_back();
        row.partition_index = partition;
        row.records.emplace();
        row.acquired_records = {{0, 4, 1}};
        return respond<kafka::ShareFetchRequest>(response);
    }
    void acknowledge(const std::vector<Acknowledgement>& all) {
        results_.clear();
        sessions_->acknowledge(all, [this](const std::vector<kafka::Error>& results) {
            for (const auto& result : results) results_.push_back(result.code);
        });
    }
    kafka::ShareAcknowledgeRequest acknowledged(int32_t partition, ErrorCode code) {
        kafka::ShareAcknowledgeResponse response;
        response.responses.push_back({jobs_, {{partition, code}}});
        return respond<kafka::ShareAcknowledgeRequest>(response);
    }

    const base::TopicId jobs_ = set_topic("jobs", {1, 2});
    std::vector<kafka::Outcome<Acquired>> fetched_;
    std::vector<ErrorCode> results_;
    std::shared_ptr<ShareSessions> sessions_;
};

TEST_F(ShareSessionsTest, TriesEachLeaderBeforeItWaitsAtOne) {
    fetch();
    EXPECT_THAT(requests_, SizeIs(1));
    EXPECT_EQ(no_records().max_wait_ms, 0);
    EXPECT_EQ(last_target_, 1);
    EXPECT_EQ(no_records().max_wait_ms, 0);
    EXPECT_EQ(last_target_, 2);
    const auto third = records(0);
    EXPECT_EQ(third.max_wait_ms, 75);
    EXPECT_EQ(third.share_session_epoch, 1);
    EXPECT_EQ(third.max_records, 7);
    EXPECT_EQ(fetched_.at(0)->partitions.at(0).topic, "jobs");
    EXPECT_THAT(requests_, IsEmpty()) << "nothing is locked ahead";
    fetch();
    records(1);
    EXPECT_EQ(last_target_, 2) << "a busy leader does not starve the others";
}

TEST_F(ShareSessionsTest, EndsAfterOneRoundIfThereIsNoTimeToWait) {
    fetch(milliseconds(0));
    no_records();
    no_records(ErrorCode::network_exception);
    EXPECT_THAT(fetched_.at(0)->partitions, IsEmpty());
}

TEST_F(ShareSessionsTest, AcknowledgesWhereTheRecordsWereAcquired) {
    for (const int32_t partition : {0, 1}) {
        fetch();
        records(partition);
    }
    set_topic("jobs", {2, 2});
    acknowledge({{"jobs", 1, 0, 4, Type::accept},
                 {"jobs", 0, 3, 4, Type::renew},
                 {"other", 0, 0, 0, Type::accept},
                 {"jobs", 0, 0, 2, Type::release}});
    const auto request = acknowledged(0, ErrorCode::not_leader_or_follower);
    EXPECT_EQ(last_target_, 1);
    EXPECT_TRUE(request.is_renew_ack);
    EXPECT_THAT(request.topics.at(0).partitions.at(0).acknowledgement_batches,
                ElementsAre(kafka::AcknowledgementBatch{0, 2, {2}},
                            kafka::AcknowledgementBatch{3, 4, {4}}));
    acknowledged(1, ErrorCode::none);
    EXPECT_THAT(results_,
                ElementsAre(ErrorCode::none, ErrorCode::not_leader_or_follower,
                            ErrorCode::invalid_record_state, ErrorCode::not_leader_or_follower));
    fetch();
    EXPECT_THAT(records(0).topics.at(0).partitions, SizeIs(2));
    EXPECT_EQ(last_target_, 2);
}

TEST_F(ShareSessionsTest, ALostSessionHoldsNoRecordsAndStartsAgain) {
    set_topic("jobs", {1, 1});
    fetch();
    records(0);
    fetch();
    no_records(ErrorCode::share_session_not_found);
    shards_.pass(milliseconds(10));
    EXPECT_EQ(records(1).share_session_epoch, 0);
    acknowledge({{"jobs", 0, 0, 4, Type::accept}});
    EXPECT_THAT(results_, ElementsAre(ErrorCode::invalid_record_state));
}

TEST_F(ShareSessionsTest, ClosesItsSessionsAfterTheFetchInFlightAndThenLeaves) {
    fetch();
    bool closed = false;
    sessions_->close([&closed] { closed = true; });
    EXPECT_THAT(requests_, SizeIs(1));
    records(0);
    EXPECT_THAT(fetched_, IsEmpty());
    EXPECT_EQ(acknowledged(0, ErrorCode::none).share_session_epoch, -1);
    EXPECT_FALSE(closed);
    EXPECT_EQ(heartbeat(ErrorCode::none).member_epoch, -1);
    EXPECT_TRUE(closed);
    sessions_ = nullptr;
    EXPECT_TRUE(broker_destroyed_);
}

TEST_F(ShareSessionsTest, AFencedMemberJoinsAgainButARejectedOneFails) {
    shards_.pass(member_heartbeat_interval);
    heartbeat(ErrorCode::unknown_member_id);
    shards_.pass(member_heartbeat_interval);
    EXPECT_EQ(heartbeat(ErrorCode::group_max_size_reached).member_epoch, 0);
    fetch();
    EXPECT_EQ(fetched_.at(0).error().code, ErrorCode::group_max_size_reached);
}

}  // namespace
}  // namespace broker::rpc

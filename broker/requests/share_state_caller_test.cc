#include "broker/requests/share_state_caller.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <map>

#include "common/io/fake_shards.h"

namespace broker {
namespace {

/// The coordinator of partition p is `coordinators[p]`.
class ShareStateCallerTest : public testing::Test, ShareStateCaller::Cluster {
  protected:
    using Code = kafka::ErrorCode;
    struct Sent {
        int32_t broker = -1;
        size_t requests = 0;
        ShareStateCaller::OnResults on_results;
        base::Function<void(const std::string&)> on_failure;
    };

    base::BrokerId coordinator_of(const share::Key& key) const override {
        return {coordinators.at(static_cast<size_t>(key.partition.index))};
    }
    bool exists(const base::TopicPartition&) const override { return topic_exists; }
    std::string ensure_topic() override { return "no topic"; }
    void send(base::BrokerId broker, const std::vector<const share::state::Request*>& requests,
              ShareStateCaller::OnResults on_results,
              base::Function<void(const std::string&)> on_failure) override {
        sent.push_back(
            {broker.value, requests.size(), std::move(on_results), std::move(on_failure)});
    }

    void submit(int32_t partition) {
        caller.submit(share::SummaryRequest{{"g", {{1, 2}, partition}}},
                      [this](const share::state::Response& r) { replies.push_back(r.error); });
    }
    void respond(size_t message, Code code, size_t index = 0) {
        sent.at(message).on_results({{index, {{code}}}});
    }
    void pass(int64_t ms) {
        shards.run_posted();
        shards.pass(std::chrono::milliseconds(ms));
    }

    io::FakeShards shards;
    std::vector<int32_t> coordinators{1, 2};
    bool topic_exists = true;
    std::deque<Sent> sent;
    std::vector<kafka::Error> replies;
    ShareStateCaller caller{shards.at(0), *this, 1000};
};

TEST_F(ShareStateCallerTest, TheCallsOfOneTurnShareAMessagePerBroker) {
    for (size_t i = 0; i <= rpc::max_share_state_requests; ++i) submit(0);
    submit(1);
    pass(0);
    ASSERT_EQ(sent.size(), 3u);
    EXPECT_EQ(sent[0].requests, rpc::max_share_state_requests);
    EXPECT_EQ(sent[2].broker, 2);
    respond(0, Code::fenced_state_epoch, 7);
    ASSERT_EQ(replies.size(), 1u);
    EXPECT_EQ(replies[0].code, Code::fenced_state_epoch);
}

TEST_F(ShareStateCallerTest, LongGroupIdsGetFewerCalls) {
    for (int call = 0; call < 1025; ++call)
        caller.submit(share::SummaryRequest{{std::string(32 << 10, 'g'), {{1, 2}, 0}}},
                      [this](const share::state::Response& r) { replies.push_back(r.error); });
    pass(0);
    ASSERT_EQ(replies.size(), 1u);
    EXPECT_EQ(replies[0].code, Code::coordinator_not_available);
}

TEST_F(ShareStateCallerTest, RetriesWhileTheCoordinatorLoadsOrIsUnreachable) {
    submit(0);
    pass(0);
    respond(0, Code::coordinator_load_in_progress);
    pass(100);
    sent.at(1).on_failure("refused");
    pass(100);
    respond(2, Code::none);
    pass(100);
    ASSERT_EQ(replies.size(), 1u);
    EXPECT_EQ(replies[0].code, Code::none);
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(ShareStateCallerTest, LeavesAHungCoordinatorOnceItIsReplaced) {
    submit(0);
    pass(100);
    coordinators[0] = 3;
    pass(100);
    sent.at(0).on_failure("late");
    pass(200);
    ASSERT_EQ(sent.size(), 2u);
    EXPECT_EQ(sent[1].broker, 3);
    respond(1, Code::none);
    respond(0, Code::none);
    EXPECT_EQ(replies.size(), 1u);
}

TEST_F(ShareStateCallerTest, AnUnknownTopicIsFinalOnlyIfItIsUnknownHereToo) {
    submit(0);
    pass(0);
    respond(0, Code::unknown_topic_or_partition);
    pass(100);
    EXPECT_TRUE(replies.empty());
    topic_exists = false;
    respond(1, Code::unknown_topic_or_partition);
    EXPECT_EQ(replies.at(0).code, Code::unknown_topic_or_partition);
}

TEST_F(ShareStateCallerTest, TimesOutWithTheLastError) {
    coordinators[0] = -1;
    submit(0);
    pass(980);
    EXPECT_TRUE(replies.empty());
    pass(20);
    EXPECT_EQ(replies.at(0).code, Code::coordinator_not_available);
    EXPECT_THAT(replies.at(0).message, testing::HasSubstr("no topic"));
}

TEST_F(ShareStateCallerTest, StopFailsPendingAndLaterCalls) {
    submit(0);
    caller.stop();
    submit(0);
    EXPECT_EQ(replies.size(), 1u);
    pass(0);
    EXPECT_EQ(replies.at(1).code, Code::coordinator_not_available);
    EXPECT_TRUE(sent.empty());
}

}  // namespace
}  // namespace broker

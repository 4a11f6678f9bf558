#include "services/link/fetch_session.h"

#include <gtest/gtest.h>

namespace links {
namespace {

using kafka::ErrorCode;
using SessionRow = kafka::FetchResponse::PartitionData;

class LinkFetchSession : public testing::Test {
  protected:
    FetchSession::Wanted want(int32_t index, base::Offset offset) const {
        return {{ours_, index}, "orders", theirs_, {offset}};
    }
    kafka::FetchRequest request(const std::vector<FetchSession::Wanted>& wanted) {
        return session_.request(wanted);
    }
    kafka::FetchResponse response(std::vector<SessionRow> rows) const {
        return {.session_id = 7, .responses = {{"", theirs_, std::move(rows)}}};
    }
    static SessionRow row(int32_t index, base::Offset high_watermark) {
        return {.partition_index = index, .high_watermark = high_watermark, .log_start_offset = 2};
    }
    /// The high watermark of each result; -9 without one.
    std::vector<base::Offset> ends(const kafka::FetchResponse& from) {
        std::vector<base::Offset> out;
        for (const auto& result : session_.receive(from))
            out.push_back(result ? result->high_watermark : -9);
        return out;
    }
    void open() {
        EXPECT_EQ(request({want(0, 5), want(1, 6)}).session_epoch, 0);
        EXPECT_EQ(ends(response({row(1, 6), row(0, 5)})), (std::vector<base::Offset>{5, 6}));
    }

    const base::TopicId ours_ = base::Uuid::from_random(1, 2);
    base::TopicId theirs_ = base::Uuid::from_random(3, 4);
    FetchSession session_;
};

TEST_F(LinkFetchSession, SendsOnlyChangesAndCompletesResponses) {
    open();
    const auto next = request({want(1, 6), want(2, 0)});
    EXPECT_EQ(next.session_id, 7);
    EXPECT_EQ(next.session_epoch, 1);
    ASSERT_EQ(next.topics.size(), 1U);
    ASSERT_EQ(next.topics[0].partitions.size(), 1U);
    EXPECT_EQ(next.topics[0].partitions[0].partition, 2);
    ASSERT_EQ(next.forgotten_topics_data.size(), 1U);
    EXPECT_EQ(next.forgotten_topics_data[0].partitions, std::vector<int32_t>{0});
    EXPECT_EQ(ends(response({row(2, 3), row(0, 99)})), (std::vector<base::Offset>{6, 3}));
    EXPECT_EQ(request({want(1, 6), want(2, 3)}).topics.at(0).partitions.at(0).fetch_offset, 3);
}

TEST_F(LinkFetchSession, AThrottledResponseSaysNothingAboutOmittedPartitions) {
    open();
    request({want(0, 5), want(1, 6)});
    auto throttled = response({});
    throttled.throttle_time_ms = 100;
    EXPECT_EQ(ends(throttled), (std::vector<base::Offset>{-9, -9}));
    EXPECT_EQ(request({want(0, 5), want(1, 6)}).session_epoch, 2);
}

TEST_F(LinkFetchSession, StartsOverAfterAnEvictionAndReportsAnErrorOfACompleteRequest) {
    open();
    request({want(0, 5)});
    EXPECT_FALSE(session_.receive({.error_code = ErrorCode::fetch_session_id_not_found}).at(0));
    const auto again = request({want(0, 5)});
    EXPECT_EQ(again.session_epoch, 0);
    EXPECT_EQ(again.topics.size(), 1U);
    const auto results = session_.receive({.error_code = ErrorCode::unknown_server_error});
    EXPECT_EQ(results.at(0).value_or(Fetched{}).error, ErrorCode::unknown_server_error);
}

TEST_F(LinkFetchSession, StartsOverIfANewPartitionIsOmitted) {
    open();
    request({want(0, 5), want(3, 0)});
    EXPECT_EQ(ends(response({})), (std::vector<base::Offset>{5, -9}));
    EXPECT_EQ(request({want(0, 5), want(3, 0)}).session_epoch, 0);
}

TEST_F(LinkFetchSession, UsesNamesIfTheSourceHasNoTopicIds) {
    open();
    EXPECT_GT(session_.versions().to, 12);
    theirs_ = {};
    EXPECT_EQ(request({want(0, 5)}).session_epoch, 0);
    EXPECT_EQ(session_.versions().to, 12);
    const auto results = session_.receive({.responses = {{"orders", {}, {row(0, 8)}}}});
    EXPECT_EQ(results.at(0).value_or(Fetched{}).high_watermark, 8);
}

TEST_F(LinkFetchSession, AResponseIsEmptyOnlyIfNoPartitionHasRecords) {
    open();
    request({want(0, 5), want(1, 6)});
    EXPECT_TRUE(session_.receive(response({})).at(0).value_or(Fetched{}).empty_response);
    request({want(0, 5), want(1, 6)});
    const base::Bytes bytes(70);
    auto full = row(1, 9);
    full.records = kafka::Records(bytes);
    const auto results = session_.receive(response({full}));
    EXPECT_FALSE(results.at(0).value_or(Fetched{.empty_response = true}).empty_response);
}

}  // namespace
}  // namespace links

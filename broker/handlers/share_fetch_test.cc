// ShareFetch and ShareAcknowledge.
#include "common/kafka/messages/share_fetch.h"

#include <gtest/gtest.h>

#include "broker/handlers/handlers.h"
#include "broker/handlers/testing.h"
#include "common/kafka/messages/produce.h"
#include "common/kafka/messages/share_acknowledge.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/features.h"

namespace broker::handlers {
namespace {

class ShareFetchTest : public testing::Test {
  protected:
    using enum kafka::ErrorCode;
    using Batches = std::vector<kafka::AcknowledgementBatch>;

    ShareFetchTest() { set_share_version(1); }

    void set_share_version(int16_t level) {
        broker.commit({metadata::feature_record(std::string(metadata::kShareVersion), level)});
    }
    void produce_record(int32_t partition = 0) {
        kafka::BatchBuilder builder;
        builder.add(1000, "k", "value");
        const auto batch = std::move(builder).build();
        kafka::ProduceRequest request;
        request.acks = -1;
        request.timeout_ms = 1000;
        auto& topic = request.topic_data.emplace_back();
        topic.topic_id = TestBroker::orders;
        topic.partition_data.push_back({.index = partition, .records = kafka::Records(batch)});
        broker.send(produce, request);
    }
    static kafka::ShareFetchRequest request(const std::string& member, int32_t epoch,
                                            Batches batches = {}) {
        return {.group_id = "g",
                .member_id = member,
                .share_session_epoch = epoch,
                .max_wait_ms = 500,
                .max_records = 10,
                .topics = {{TestBroker::orders, {{0, std::move(batches)}}}}};
    }
    /// The response may come later.
    void start(kafka::ShareFetchRequest fetch, std::shared_ptr<CloseHook> connection = nullptr) {
        const auto call = broker.call({}, 2);
        call->close_hook = std::move(connection);
        share_fetch(call, std::move(fetch),
                    Reply<kafka::ShareFetchResponse>(
                        std::make_shared<PartFromHere<kafka::ShareFetchResponse>>(
                            [this](const auto& response) { responses.push_back(response); })));
        broker.shards().settle();
    }
    void pass(int ms) {
        broker.shards().pass(std::chrono::milliseconds(ms));
        broker.shards().settle();
    }
    const kafka::ShareFetchResponse::PartitionData& row(size_t response) {
        return responses.at(response).responses.at(0).partitions.at(0);
    }
    kafka::ErrorCode acknowledge(int32_t epoch, Batches batches,
                                 base::TopicId topic = TestBroker::orders) {
        const auto response = broker.send(
            share_acknowledge,
            kafka::ShareAcknowledgeRequest{.group_id = "g",
                                           .member_id = "a",
                                           .share_session_epoch = epoch,
                                           .topics = {{topic, {{0, std::move(batches)}}}}});
        if (response.error_code != none) return response.error_code;
        return response.responses.at(0).partitions.at(0).error_code;
    }

    TestBroker broker{std::nullopt};
    std::vector<kafka::ShareFetchResponse> responses;
};

TEST_F(ShareFetchTest, RejectsInvalidRequestsAsAWhole) {
    const auto error_of = [this](const kafka::ShareFetchRequest& fetch) {
        return broker.send(share_fetch, fetch).error_code;
    };
    EXPECT_EQ(error_of(request(std::string(37, 'm'), 0)), invalid_request);
    EXPECT_EQ(error_of(request("a", 0, {{0, 0, {1}}})), invalid_request);
    EXPECT_EQ(error_of(request("a", 1)), share_session_not_found);
    auto renewal = request("a", 1);
    renewal.is_renew_ack = true;
    EXPECT_EQ(error_of(renewal), invalid_request);
    EXPECT_EQ(acknowledge(0, {}), invalid_share_session_epoch);
    set_share_version(0);
    EXPECT_EQ(error_of(request("", 0)), unsupported_version);
}

TEST_F(ShareFetchTest, RejectsMalformedAcknowledgements) {
    for (int i = 0; i < 3; ++i) produce_record();
    start(request("a", 0));
    int32_t epoch = 0;
    for (const Batches& batches : std::vector<Batches>{{{1, 0, {1}}},
                                                       {{0, 1, {1}}, {1, 2, {1}}},
                                                       {{0, 0, {}}},
                                                       {{0, 2, {1, 1}}},
                                                       {{0, 0, {4}}},
                                                       {{0, INT64_MAX, {1}}}})
        EXPECT_EQ(acknowledge(++epoch, batches), invalid_request) << epoch;
    EXPECT_EQ(acknowledge(++epoch, {{1, 0, {1}}}, {9, 9}), unknown_topic_id);
    EXPECT_EQ(acknowledge(++epoch, {{0, 2, {1, 1, 2}}}), none);
    EXPECT_EQ(broker.share_state.stored.start_offset, 2);
}

TEST_F(ShareFetchTest, AcquiresWhileItsAcknowledgementsAreWritten) {
    broker.share_environment.group_settings.max_record_locks = 1;
    produce_record();
    produce_record();
    start(request("a", 0));
    broker.share_state.holds_writes = true;
    start(request("a", 1, {{0, 0, {1}}}));
    EXPECT_EQ(responses.size(), 1);
    broker.share_state.held_writes.at(0)({coordinator_not_available, {}});
    EXPECT_EQ(row(1).acknowledge_error_code, coordinator_not_available);
    EXPECT_EQ(row(1).acquired_records.at(0).first_offset, 1);
}

TEST_F(ShareFetchTest, PartitionsTakeTurnsAlthoughEachFetchIsAcknowledged) {
    metadata::Partition second;
    second.index = 1;
    second.leader = base::BrokerId{1};
    second.replicas = second.isr = {second.leader};
    broker.commit({metadata::partition_record(TestBroker::orders, second)});
    for (int i = 0; i < 8; ++i) produce_record(i % 2);
    auto fetch = request("a", 0);
    fetch.topics.at(0).partitions.push_back({1, {}});
    fetch.max_records = 0;  // only loads them
    start(fetch);
    fetch.max_records = 1;
    std::vector<int32_t> served;
    for (int32_t epoch = 1; epoch < 8; epoch += 2) {
        fetch.share_session_epoch = epoch;
        start(fetch);
        served.push_back(row(responses.size() - 1).partition_index);
        acknowledge(epoch + 1, {});
    }
    EXPECT_EQ(served, (std::vector{0, 1, 0, 1}));
    (*broker.services().partitions.find({TestBroker::orders, 1}))->abandon();
}

TEST_F(ShareFetchTest, WaitsForMinBytesWithoutLockingRecords) {
    auto fetch = request("a", 0);
    fetch.min_bytes = 100;  // more than one batch
    produce_record();
    start(fetch);
    EXPECT_TRUE(responses.empty());
    produce_record();
    ASSERT_FALSE(row(0).acquired_records.empty());
    EXPECT_EQ(row(0).acquired_records.front().first_offset, 0);
    EXPECT_EQ(row(0).acquired_records.back().last_offset, 1);
    fetch.share_session_epoch = 1;
    produce_record();
    start(fetch);
    pass(500);
    EXPECT_EQ(responses.size(), 1);
    pass(1);
    EXPECT_EQ(row(1).acquired_records.at(0).first_offset, 2);
}

TEST_F(ShareFetchTest, AClosedConnectionReleasesItsRecordsAndAcquiresNoMore) {
    const auto connection = std::make_shared<CloseHook>();
    produce_record();
    start(request("a", 0), connection);
    start(request("a", 1), connection);
    start(request("b", 0));
    connection->run();
    broker.shards().settle();
    EXPECT_TRUE(responses.at(1).responses.empty());
    EXPECT_EQ(row(2).acquired_records.at(0).delivery_count, 2);
}

TEST_F(ShareFetchTest, ReportsTheSessionLimitAfterMaxWait) {
    for (const char* member : {"a", "b", "c"}) start(request(member, 0));
    EXPECT_TRUE(responses.empty());
    pass(501);
    EXPECT_EQ(std::ranges::count(responses, share_session_limit_reached,
                                 &kafka::ShareFetchResponse::error_code),
              1);
}

TEST_F(ShareFetchTest, CountsAgainstTheConsumerQuota) {
    broker.commit({metadata::quota_record(
        rights::Quota::consumer_byte_rate,
        {.user = "ann", .client_id = std::nullopt, .ip = std::nullopt}, 1)});
    produce_record();
    produce_record();
    start(request("a", 0));
    EXPECT_GT(responses.at(0).throttle_time_ms, 0);
    EXPECT_EQ(row(0).acquired_records.at(0).last_offset, 0);
}

}  // namespace
}  // namespace broker::handlers

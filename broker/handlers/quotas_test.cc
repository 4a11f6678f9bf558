// Throttling of clients that exceed their quota.
#include <gtest/gtest.h>

#include "broker/handlers/handlers.h"
#include "broker/handlers/testing.h"
#include "broker/requests/quotas.h"
#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/messages/produce.h"
#include "common/kafka/records/builder.h"

namespace broker::handlers {
namespace {

using rights::Quota;

class HandlerQuotas : public testing::Test {
  protected:
    void set(Quota quota, const std::string& user, std::optional<double> limit) {
        broker.commit({metadata::quota_record(
            quota, {.user = user, .client_id = std::nullopt, .ip = std::nullopt}, limit)});
    }
    int32_t produce_throttle_ms() {
        kafka::BatchBuilder builder{kafka::BatchBuilder::Options{}};
        builder.add(1000, "k", "value");
        const auto batch = std::move(builder).build();
        kafka::ProduceRequest request;
        request.acks = 1;
        auto& topic = request.topic_data.emplace_back();
        topic.topic_id = TestBroker::orders;
        topic.partition_data.push_back({.index = 0, .records = kafka::Records(batch)});
        const auto response = broker.send(produce, request);
        EXPECT_EQ(response.responses.at(0).partition_responses.at(0).error_code,
                  kafka::ErrorCode::none);
        return response.throttle_time_ms;
    }
    kafka::FetchResponse fetch_response() {
        kafka::FetchRequest request;
        request.topics.push_back({.topic = {},
                                  .topic_id = TestBroker::orders,
                                  .partitions = {{.partition = 0, .partition_max_bytes = 1000}}});
        return broker.send(fetch, request);
    }

    TestBroker broker{std::nullopt};
};

TEST_F(HandlerQuotas, AProducerQuotaAppliesUntilItIsRemoved) {
    EXPECT_EQ(produce_throttle_ms(), 0);
    set(Quota::producer_byte_rate, "ann", 1);
    EXPECT_GT(produce_throttle_ms(), 0);
    set(Quota::producer_byte_rate, "ann", std::nullopt);
    set(Quota::producer_byte_rate, "bob", 1);
    EXPECT_EQ(produce_throttle_ms(), 0);
}

TEST_F(HandlerQuotas, AConsumerQuotaLetsALargerBatchThrough) {
    produce_throttle_ms();
    EXPECT_EQ(fetch_response().throttle_time_ms, 0);
    set(Quota::consumer_byte_rate, "ann", 1);
    const auto response = fetch_response();
    EXPECT_GT(response.throttle_time_ms, 0);
    EXPECT_GT(response.responses.at(0).partitions.at(0).records->size(), 0u);
}

// KAFKA-9658, KAFKA-9980.
TEST_F(HandlerQuotas, ARequestQuotaAppliesUntilItIsRemoved) {
    using std::chrono::seconds;
    const auto call = broker.call({}, 0);
    EXPECT_FALSE(limits_request_time(*call));
    set(Quota::request_percentage, "", 10);  // the default for users without their own quota
    EXPECT_TRUE(limits_request_time(*call));
    EXPECT_EQ(throttle_ms(*call, seconds(1), 7), 7) << "a tenth of ten seconds";
    EXPECT_EQ(throttle_ms(*call, seconds(5), 7), 1'000) << "one window at most";
    EXPECT_EQ(throttle_ms(*call, seconds(0), 3'000), 3'000) << "the longer pause is enough";
    set(Quota::request_percentage, "ann", 1'000);
    EXPECT_EQ(throttle_ms(*call, seconds(0), 0), 0);
    set(Quota::request_percentage, "ann", std::nullopt);
    EXPECT_EQ(throttle_ms(*call, seconds(0), 0), 1'000);
    set(Quota::request_percentage, "", std::nullopt);
    EXPECT_EQ(throttle_ms(*call, seconds(5), 0), 0);
}

TEST_F(HandlerQuotas, ThrottleTimeIsCountedOnce) {
    set(Quota::request_percentage, "ann", 1);
    const auto call = broker.call({}, 0);
    throttle_ms(*call, std::chrono::seconds(5), 400);
    const auto& counted =
        broker.local().counters.throttled()[static_cast<size_t>(Quota::request_percentage)];
    EXPECT_EQ(counted.times, 1u);
    EXPECT_EQ(counted.ms, 600u);
}

/// A stand-in for the connection.
struct PausedClient : Responder {
    explicit PausedClient(int32_t busy_ms) : request_throttle_ms(busy_ms) {}
    int32_t throttle_ms(int32_t ms) override { return std::max(ms, request_throttle_ms); }
    void pause(std::chrono::milliseconds time) override { paused = time; }
    void respond(kafka::Encoded frame, std::vector<std::vector<storage::FileSlice>>) override {
        const auto body = base::View(frame.bytes).subspan(kCorrelationAndLength);
        response = kafka::decode<kafka::CreatePartitionsResponse>(body, 1).value();
    }
    void respond(Frame) override {}
    void no_response() override {}
    void close(const std::string&) override {}
    bool is_open() const override { return true; }

    static constexpr size_t kCorrelationAndLength = 8;
    const int32_t request_throttle_ms;
    std::chrono::milliseconds paused{0};
    kafka::CreatePartitionsResponse response;
};

TEST(Reply, ReportsTheLongerThrottleTime) {
    const auto client = std::make_shared<PausedClient>(500);
    Reply<kafka::CreatePartitionsResponse>(client, 1, 1)({.throttle_time_ms = 200, .results = {}});
    EXPECT_EQ(client->response.throttle_time_ms, 500);
    EXPECT_EQ(client->paused.count(), 500);
}

TEST(Reply, ThrottlesARequestWithoutAResponse) {
    const auto client = std::make_shared<PausedClient>(500);
    Reply<kafka::ProduceResponse>(client, 1, 1).none(200);
    EXPECT_EQ(client->paused.count(), 500);
}

TEST(Reply, ReportsTheThrottleTimeWithoutPausingARejectedClient) {
    const auto client = std::make_shared<PausedClient>(0);
    Reply<kafka::CreatePartitionsResponse> reply(client, 1, 1);
    reply.skip_pause();
    reply({.throttle_time_ms = 200, .results = {}});
    EXPECT_EQ(client->response.throttle_time_ms, 200);
    EXPECT_EQ(client->paused.count(), 0);
}

}  // namespace
}  // namespace broker::handlers

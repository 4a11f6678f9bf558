// Produces that reach the previous leader after a planned move.
#include "broker/requests/produce_forwarding.h"

#include <gmock/gmock.h>

#include <deque>

#include "broker/handlers/handlers.h"
#include "broker/handlers/testing.h"
#include "common/kafka/messages/produce.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/features.h"

namespace broker::handlers {
namespace {

using kafka::ErrorCode;
using testing::ElementsAre;
using testing::IsEmpty;

/// The moves bypass the replica of broker 1, which can therefore append whenever the image says
/// that it leads. Brokers 2 and 3 run this release, and broker 4 runs 0.3.0.
class ProduceForwardingTest : public testing::Test {
  protected:
    struct Sent {
        int32_t to = -1;
        ForwardedBatch batch;
        ProduceForwarding::Done done;
    };

    ProduceForwardingTest() {
        broker.services().produce_forwarding = &forwarding;
        for (const int32_t id : {1, 2, 3, 4}) {
            metadata::Broker other{.id = {id}, .fenced = false};
            other.features[metadata::kMetadataVersion] = {
                1, id == 4 ? metadata::kLevelWithLinks : metadata::kLevelWithSafeguards};
            commit(metadata::broker_record(other));
        }
        metadata::Partition everywhere = row();
        everywhere.replicas = everywhere.isr = {{1}, {2}, {3}, {4}};
        commit(metadata::partition_change_record(TestBroker::orders, row(), everywhere));
    }

    const metadata::Partition& row() { return *broker.local().image->partition(partition); }
    void commit(const metadata::v1::Record& record) {
        Local& local = broker.local();
        metadata::Delta delta(local.image);
        ASSERT_TRUE(delta.replay(record).ok());
        const auto image = delta.apply({local.image->position().index + 1, 1});
        forwarding.on_metadata(*image, delta);
        broker.shards().settle();
        local.update_newest(image);
        local.apply_image(image);
    }
    void elect(int32_t leader, bool planned = true) {
        metadata::Partition next = row();
        if (!planned) std::erase(next.isr, next.leader);
        next.leader = {leader};
        ++next.leader_epoch;
        commit(metadata::partition_change_record(TestBroker::orders, row(), next));
    }

    void send_batch(int16_t acks = 1, const kafka::BatchBuilder::Options& options = {},
                    config::ClientFamily family = config::ClientFamily::other) {
        kafka::BatchBuilder builder(options);
        builder.add(1000, "k", "value");
        const auto call = broker.call(std::move(builder).build(), 13);
        call->family = family;
        call->leader_view = view;
        kafka::ProduceRequest request{.acks = acks, .timeout_ms = 30'000};
        auto& topic = request.topic_data.emplace_back();
        topic.topic_id = TestBroker::orders;
        topic.partition_data.push_back({.index = 0, .records = kafka::Records(call->frame.bytes)});
        produce(
            call, std::move(request),
            Reply<kafka::ProduceResponse>(std::make_shared<PartFromHere<kafka::ProduceResponse>>(
                [this](const kafka::ProduceResponse& response) {
                    last = response.responses.at(0).partition_responses.at(0);
                    errors.push_back(last.error_code);
                })));
        broker.shards().settle();
    }
    void respond(ErrorCode code, bool not_appended = true) {
        AppendOutcome outcome{.error = {code, {}}, .not_appended = not_appended};
        outcome.appended.first = 40;
        std::exchange(sent.back().done, nullptr)(std::move(outcome));
    }
    void pass(std::chrono::milliseconds time) { broker.shards().pass(time); }

    static constexpr base::TopicPartition partition{TestBroker::orders, 0};
    static constexpr ErrorCode not_leader = ErrorCode::not_leader_or_follower;
    TestBroker broker{std::nullopt};
    std::shared_ptr<LeaderView> view = std::make_shared<LeaderView>();
    std::deque<Sent> sent;
    std::vector<ErrorCode> errors;
    kafka::ProduceResponse::PartitionProduceResponse last;
    ProduceForwarding forwarding{broker.services().settings, broker.locals(),
                                 [this](io::Shard&, base::BrokerId to, const ForwardedBatch& batch,
                                        ProduceForwarding::Done done) {
                                     sent.push_back({to.value, batch, std::move(done)});
                                 }};
};

TEST_F(ProduceForwardingTest, TheClientGetsTheNewLeadersOutcome) {
    elect(2);
    send_batch(-1);
    ASSERT_EQ(sent.size(), 1u);
    EXPECT_EQ(sent.back().to, 2);
    EXPECT_EQ(sent.back().batch.acks, -1);
    EXPECT_EQ(sent.back().batch.client, client_key("10.0.0.1", "app"));
    EXPECT_THAT(errors, IsEmpty());
    respond(ErrorCode::none, false);
    EXPECT_EQ(last.base_offset, 40);
    send_batch();
    respond(ErrorCode::invalid_record);
    EXPECT_THAT(errors, ElementsAre(ErrorCode::none, ErrorCode::invalid_record));
}

TEST_F(ProduceForwardingTest, OnlyProducersThatMayLackRetriesAreForwarded) {
    elect(2);
    send_batch(1, {.producer_id = {7}, .producer_epoch = 0, .base_sequence = 0});
    view = std::make_shared<LeaderView>();
    send_batch(1, {}, config::ClientFamily::librdkafka);
    view = std::make_shared<LeaderView>();
    send_batch(0);
    EXPECT_THAT(errors, ElementsAre(not_leader, not_leader));
    EXPECT_TRUE(sent.empty());
}

TEST_F(ProduceForwardingTest, NothingIsForwardedAfterAFailover) {
    elect(2, /*planned=*/false);
    send_batch();
    EXPECT_THAT(errors, ElementsAre(not_leader));
}

TEST_F(ProduceForwardingTest, NothingIsForwardedToAnOlderRelease) {
    elect(4);
    send_batch();
    EXPECT_THAT(errors, ElementsAre(not_leader));
}

TEST_F(ProduceForwardingTest, AControlledShutdownIsPlanned) {
    commit(metadata::broker_change_record(*broker.local().image->broker({1}), std::nullopt, true));
    elect(2, /*planned=*/false);  // a broker that stops leaves the ISR too
    send_batch();
    EXPECT_EQ(sent.size(), 1u);
}

TEST_F(ProduceForwardingTest, ARejectedBatchFollowsTheLeadership) {
    elect(2);
    send_batch();
    respond(not_leader);
    elect(3);
    pass(LeaderWatch::interval);
    EXPECT_EQ(sent.back().to, 3);
    respond(not_leader);
    elect(1);
    pass(LeaderWatch::interval);
    EXPECT_THAT(errors, ElementsAre(ErrorCode::none));
    EXPECT_EQ(last.base_offset, 0);
}

TEST_F(ProduceForwardingTest, RetriesAreBounded) {
    elect(2);
    send_batch();
    for (auto left = ProduceForwarding::retry_timeout; left.count() > 0;
         left -= LeaderWatch::interval) {
        ASSERT_THAT(errors, IsEmpty());
        respond(not_leader);
        pass(LeaderWatch::interval);
    }
    EXPECT_THAT(errors, ElementsAre(not_leader));
    EXPECT_EQ(last.current_leader.leader_id, 2);
}

TEST_F(ProduceForwardingTest, ABatchThatMayBeInTheLogIsNotRetriedAndNoLaterOneOvertakesIt) {
    elect(2);
    send_batch(-1);
    respond(not_leader, /*not_appended=*/false);
    send_batch(-1);
    EXPECT_THAT(errors, ElementsAre(not_leader, not_leader));
    EXPECT_EQ(sent.size(), 1u);
}

TEST_F(ProduceForwardingTest, AFailedCallRedirectsTheClient) {
    elect(2);
    send_batch();
    respond(ErrorCode::network_exception, /*not_appended=*/false);
    EXPECT_THAT(errors, ElementsAre(not_leader));
}

TEST_F(ProduceForwardingTest, ACallThatWasNeverSentIsRetriedUntilForwardingEnds) {
    elect(2);
    send_batch();
    respond(ErrorCode::network_exception);
    pass(LeaderWatch::interval);
    ASSERT_EQ(sent.size(), 2u);
    respond(ErrorCode::network_exception);
    view->end_forwarding();
    pass(LeaderWatch::interval);
    EXPECT_EQ(sent.size(), 2u);
    EXPECT_THAT(errors, ElementsAre(not_leader));
}

TEST_F(ProduceForwardingTest, AFencedLeaderIsAbandoned) {
    elect(2);
    send_batch();
    pass(LeaderWatch::interval);
    EXPECT_THAT(errors, IsEmpty());
    commit(metadata::broker_change_record(*broker.local().image->broker({2}), true, std::nullopt));
    pass(LeaderWatch::interval);
    respond(ErrorCode::none, false);
    EXPECT_THAT(errors, ElementsAre(not_leader));
}

TEST_F(ProduceForwardingTest, AnOvertakenBatchIsNotAppended) {
    elect(2);
    send_batch();
    respond(not_leader);
    elect(1);
    view = std::make_shared<LeaderView>();  // the same client, on another connection
    send_batch();
    pass(LeaderWatch::interval);
    EXPECT_THAT(errors, ElementsAre(ErrorCode::none, not_leader));
    EXPECT_EQ((*broker.services().partitions.find(partition))->log().end(), 1);
}

}  // namespace
}  // namespace broker::handlers

// Tests the search for hanging transactions when not every coordinator can be queried.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/cluster/transactions.h"
#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/list_transactions.h"
#include "common/kafka_client/fake_broker.h"

namespace cli {
namespace {

using kafka::ApiKey;
using kafka_client::FakeBroker;

/// A broker with an open transaction in the topic "orders" that no coordinator lists.
class HangingTest : public testing::Test {
  protected:
    kafka::Encoded handle(const kafka::Request& request) {
        if (request.api->key == ApiKey::list_transactions)
            return FakeBroker::respond(request, kafka::ListTransactionsResponse{});
        if (request.api->key == ApiKey::metadata)
            return FakeBroker::respond(request, metadata(request));
        if (request.api->key == ApiKey::describe_transactions) {
            kafka::DescribeTransactionsResponse described;
            described.transaction_states.emplace_back().error_code = id_error_;
            return FakeBroker::respond(request, described);
        }
        kafka::DescribeProducersResponse out;
        auto& partition = out.topics.emplace_back().partitions.emplace_back();
        out.topics.back().name = "orders";
        partition.active_producers.push_back({.producer_id = 7, .current_txn_start_offset = 10});
        return FakeBroker::respond(request, out);
    }
    kafka::MetadataResponse metadata(const kafka::Request& request) const {
        const auto decoded =
            kafka::decode<kafka::MetadataRequest>(request.body, request.header.api_version);
        kafka::MetadataResponse out;
        out.brokers.push_back(
            {.node_id = 1, .host = broker_.endpoint().host, .port = broker_.endpoint().port});
        for (const auto& requested : *decoded->topics) {
            auto& topic = out.topics.emplace_back();
            topic.name = requested.name;
            if (requested.name == "__transaction_state") topic.error_code = coordinator_error_;
            if (topic.error_code == kafka::ErrorCode::none)
                topic.partitions.emplace_back().leader_id = 1;
        }
        return out;
    }
    base::Result<HangingTransactions> find() {
        auto client = KafkaClient::connect({.bootstrap = broker_.endpoint().text()});
        return client.ok() ? find_hanging(*client, {{"orders", 0}}) : client.status();
    }

    kafka::ErrorCode coordinator_error_ = kafka::ErrorCode::none;
    kafka::ErrorCode id_error_ = kafka::ErrorCode::transactional_id_not_found;
    FakeBroker broker_{{ApiKey::metadata, ApiKey::describe_producers, ApiKey::list_transactions,
                        ApiKey::describe_transactions},
                       [this](const kafka::Request& request) { return handle(request); }};
};

TEST_F(HangingTest, IsFoundAfterQueryingAllCoordinators) {
    const auto hanging = find();
    ASSERT_TRUE(hanging.ok()) << hanging.status();
    ASSERT_EQ(hanging->found.size(), 1u);
    EXPECT_EQ(hanging->found[0].producer_id, 7);
    EXPECT_TRUE(hanging->in_doubt.empty());
}

/// The set of coordinators is then unknown, and a live transaction must not be aborted.
TEST_F(HangingTest, FailsIfTheCoordinatorsAreNotVisible) {
    coordinator_error_ = kafka::ErrorCode::topic_authorization_failed;
    const auto hanging = find();
    EXPECT_THAT(base::message(hanging.status()), testing::HasSubstr("TOPIC_AUTHORIZATION_FAILED"));
}

TEST_F(HangingTest, FailsIfTransactionalIdsMayBeHidden) {
    id_error_ = kafka::ErrorCode::transactional_id_authorization_failed;
    EXPECT_THAT(base::message(find().status()), testing::HasSubstr("every TRANSACTIONAL_ID"));
}

}  // namespace
}  // namespace cli

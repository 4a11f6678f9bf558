#include "cli/cluster/topics.h"

#include <gtest/gtest.h>

#include <atomic>

#include "common/kafka/messages/delete_topics.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka_client/fake_broker.h"

namespace cli {
namespace {

using kafka_client::FakeBroker;

class DeleteTopicTest : public testing::Test {
  protected:
    using Code = kafka::ErrorCode;

    /// Deletes the topic at a broker that responds with these errors.
    base::Status outcome(Code metadata_error, Code deletion_error) {
        metadata_error_ = metadata_error;
        deletion_error_ = deletion_error;
        ASSIGN_OR_RETURN(auto client,
                         KafkaClient::connect({.bootstrap = broker_.endpoint().text()}));
        return find_and_delete_topic(client, "orders", kafka::Disposal::keep).status();
    }

  private:
    kafka::Encoded handle(const kafka::Request& request) {
        if (request.api->key == kafka::ApiKey::delete_topics) {
            kafka::DeleteTopicsResponse out;
            out.responses.emplace_back().name = "orders";
            out.responses.back().error_code = deletion_error_;
            return FakeBroker::respond(request, out);
        }
        kafka::MetadataResponse out;
        out.brokers.emplace_back().host = broker_.endpoint().host;
        out.brokers.back().port = broker_.endpoint().port;
        out.controller_id = out.brokers.back().node_id;
        out.topics.emplace_back().name = "orders";
        out.topics.back().error_code = metadata_error_;
        return FakeBroker::respond(request, out);
    }

    std::atomic<Code> metadata_error_{}, deletion_error_{};
    FakeBroker broker_{{kafka::ApiKey::metadata, kafka::ApiKey::delete_topics},
                       [this](const kafka::Request& request) { return handle(request); }};
};

TEST_F(DeleteTopicTest, SucceedsIfTheTopicDisappearsMeanwhile) {
    EXPECT_EQ(outcome(Code::none, Code::unknown_topic_or_partition), base::ok());
}

TEST_F(DeleteTopicTest, MissingTopicIsNotFound) {
    EXPECT_TRUE(absl::IsNotFound(outcome(Code::unknown_topic_or_partition, Code::none)));
}

TEST_F(DeleteTopicTest, ReportsAnAuthorizationFailure) {
    EXPECT_FALSE(outcome(Code::none, Code::topic_authorization_failed).ok());
}

}  // namespace
}  // namespace cli

#include "cli/cluster/topics.h"

#include <gtest/gtest.h>

#include <atomic>

#include "cli/client/fake_broker.h"
#include "kafka/messages/delete_topics.h"
#include "kafka/messages/metadata.h"

namespace cli {
namespace {

class DeleteTopicTest : public testing::Test {
  protected:
    using Code = kafka::ErrorCode;

    /// Of a broker that answers with these errors.
    base::Status outcome(Code of_metadata, Code of_deletion) {
        of_metadata_ = of_metadata;
        of_deletion_ = of_deletion;
        ASSIGN_OR_RETURN(auto client,
                         KafkaClient::connect({.bootstrap = broker_.endpoint().text()}));
        return find_and_delete_topic(client, "orders");
    }

  private:
    kafka::Encoded answer(const kafka::Request& request) {
        if (request.api->key == kafka::ApiKey::delete_topics) {
            kafka::DeleteTopicsResponse out;
            out.responses.emplace_back().name = "orders";
            out.responses.back().error_code = of_deletion_;
            return FakeBroker::to(request, out);
        }
        kafka::MetadataResponse out;
        out.brokers.emplace_back().host = broker_.endpoint().host;
        out.brokers.back().port = broker_.endpoint().port;
        out.controller_id = out.brokers.back().node_id;
        out.topics.emplace_back().name = "orders";
        out.topics.back().error_code = of_metadata_;
        return FakeBroker::to(request, out);
    }

    std::atomic<Code> of_metadata_{}, of_deletion_{};
    FakeBroker broker_{{kafka::ApiKey::metadata, kafka::ApiKey::delete_topics},
                       [this](const kafka::Request& request) { return answer(request); }};
};

TEST_F(DeleteTopicTest, OneThatWasThereAndIsFoundGoneIsDeleted) {
    EXPECT_EQ(outcome(Code::none, Code::unknown_topic_or_partition), base::ok());
}

TEST_F(DeleteTopicTest, OneThatWasNotThereIsNotFound) {
    EXPECT_TRUE(absl::IsNotFound(outcome(Code::unknown_topic_or_partition, Code::none)));
}

TEST_F(DeleteTopicTest, ARefusalIsTold) {
    EXPECT_FALSE(outcome(Code::none, Code::topic_authorization_failed).ok());
}

}  // namespace
}  // namespace cli

#include "cli/lab/cluster/controllers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "cli/lab/cluster/reassignment.h"
#include "common/kafka/messages/elect_leaders.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka_client/fake_broker.h"

namespace lab {
namespace {

using kafka::ApiKey;
using kafka_client::FakeBroker;
using testing::ElementsAre;
using testing::HasSubstr;

/// Two brokers of Kafka 2.8 to 3.9 with ZooKeeper. They serve UpdateMetadata but not
/// DescribeQuorum, and only the controller, which is the second one, accepts changes.
class ZooKeeperTest : public testing::Test {
  protected:
    static constexpr int32_t controller = 2;

    kafka::Encoded handle(const kafka::Request& request, int32_t broker) {
        if (request.api->key == ApiKey::elect_leaders) {
            elected_by_.push_back(broker);
            return FakeBroker::respond(request, kafka::ElectLeadersResponse{});
        }
        kafka::MetadataResponse out;
        out.controller_id = controller;
        for (const auto& [id, one] : {std::pair{1, &first_}, std::pair{controller, &second_}})
            out.brokers.push_back(
                {.node_id = id, .host = one->endpoint().host, .port = one->endpoint().port});
        return FakeBroker::respond(request, out);
    }

    const std::vector<ApiKey> apis_{ApiKey::metadata, ApiKey::elect_leaders,
                                    static_cast<ApiKey>(6)};
    std::vector<int32_t> elected_by_;
    FakeBroker first_{apis_, [this](const kafka::Request& one) { return handle(one, 1); }};
    FakeBroker second_{apis_, [this](const kafka::Request& one) { return handle(one, 2); }};
    const cli::Common clients_{.bootstrap = first_.endpoint().text()};
};

TEST_F(ZooKeeperTest, TheControllerIsTheBrokerThatMetadataNames) {
    auto client = cli::KafkaClient::connect(clients_);
    ASSERT_TRUE(client.ok()) << client.status();
    EXPECT_EQ(active_controller(*client).value_or(-1), controller);
    EXPECT_TRUE(is_controller_a_broker(clients_).value_or(false));
    EXPECT_THAT(controller_visibility_warning(*client), HasSubstr("ZooKeeper"));
}

TEST_F(ZooKeeperTest, ChangesAreSentToTheController) {
    EXPECT_EQ(elect_preferred(clients_, "t", 0), base::ok());
    EXPECT_THAT(elected_by_, ElementsAre(controller));
}

}  // namespace
}  // namespace lab

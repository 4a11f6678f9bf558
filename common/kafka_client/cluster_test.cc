#include "common/kafka_client/cluster.h"

#include "common/io/silent_port.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka_client/client_fixture.h"
#include "common/kafka_client/offsets.h"

namespace kafka_client {
namespace {

using ClusterTest = ClientTest;

TEST_F(ClusterTest, LearnsTheBrokersAndTheClusterIdFromOneAddress) {
    add_broker(no_groups);
    const FakeBroker& second = add_broker(no_groups);
    EXPECT_THAT(list_groups({1}).status(), FailsWith(Code::kUnavailable, "broker 1"));
    ASSERT_TRUE(refresh().ok());
    EXPECT_EQ(cluster().cluster_id(), "first");
    EXPECT_TRUE(list_groups({1}).ok());
    EXPECT_EQ(second.accepted(), 1);
}

TEST_F(ClusterTest, MetadataNeverCreatesATopic) {
    std::atomic<int> named = 0;
    add_broker(
        [&](const kafka::Request& request) {
            const auto body = body_of<kafka::MetadataRequest>(request);
            if (!body.topics.value().empty()) named += body.allow_auto_topic_creation ? 100 : 1;
            return FakeBroker::respond(request, metadata_);
        },
        {}, /*handles_metadata=*/true);
    EXPECT_TRUE(await<base::Result<Metadata>>([&](auto done) {
                    cluster().metadata(std::vector<std::string>{"orders"}, done);
                }).ok());
    EXPECT_EQ(named, 1);
}

TEST_F(ClusterTest, SkipsBootstrapBrokersThatAreDownOrFrozen) {
    io::SilentPort down, frozen;
    frozen.start_listening();
    settings_.connect_timeout = {};
    settings_.bootstrap = {{"127.0.0.1", down.number()}, {"127.0.0.1", frozen.number()}};
    settings_.bootstrap.push_back(add_broker(no_groups).endpoint());
    EXPECT_TRUE(refresh().ok());
}

TEST_F(ClusterTest, NoCallReachesABrokerOfAnotherCluster) {
    add_broker(no_groups);
    add_broker(
        [](const kafka::Request& request) {
            EXPECT_EQ(request.api->key, kafka::ApiKey::metadata);
            return FakeBroker::respond(request, Metadata{.cluster_id = "second"});
        },
        {}, /*handles_metadata=*/true);
    ASSERT_TRUE(refresh().ok());
    EXPECT_THAT(list_groups({1}).status(),
                FailsWith(Code::kFailedPrecondition, "cluster second, not to first"));
}

TEST_F(ClusterTest, AWrongClusterIsReportedRatherThanABrokerThatIsDown) {
    const io::SilentPort down;
    add_broker(no_groups);
    settings_.bootstrap.push_back({"127.0.0.1", down.number()});
    settings_.cluster_id = "recorded";
    EXPECT_THAT(refresh().status(), FailsWith(Code::kFailedPrecondition, "not to recorded"));
}

TEST_F(ClusterTest, ALaneHasItsOwnConnection) {
    add_broker(no_groups);
    ASSERT_TRUE(refresh().ok());
    for (const int lane : {0, 1, 1, 0}) EXPECT_TRUE(list_groups({0}, {.lane = lane}).ok());
    EXPECT_EQ(brokers_[0]->accepted(), 2);
}

TEST_F(ClusterTest, WaitsBeforeItReconnects) {
    add_broker([](const kafka::Request&) { return FakeBroker::disconnect(); });
    settings_.reconnect_backoff = {.initial_ms = 60'000, .max_ms = 60'000};
    EXPECT_FALSE(list_groups().ok());
    shard_->execute([&] { cluster().metadata(std::nullopt, [](auto) { ADD_FAILURE(); }); });
    run_for(50);
    EXPECT_EQ(brokers_[0]->accepted(), 1);
}

TEST_F(ClusterTest, ARetryFromACallbackDoesNotDropTheOtherFailedCalls) {
    std::atomic<int> requests = 0;
    add_broker([&](const kafka::Request& request) {
        return ++requests == 1 ? FakeBroker::disconnect() : no_groups(request);
    });
    ASSERT_TRUE(refresh().ok());
    int successes = 0;
    shard_->execute([&] {
        for (int i = 0; i < 3; ++i)
            cluster().call<Groups>({0}, kafka::ListGroupsRequest{}, [&](auto) {
                cluster().call<Groups>({0}, kafka::ListGroupsRequest{},
                                       [&](auto reply) { successes += reply.ok() ? 1 : 0; });
            });
    });
    wait_until([&] { return successes == 3; });
    EXPECT_EQ(brokers_[0]->accepted(), 2);
}

/// Reports 100 times the partition plus its leader epoch as the offset, and omits partition 4.
kafka::Encoded respond_with_offsets(const kafka::Request& request) {
    const auto body =
        kafka::decode<kafka::ListOffsetsRequest>(request.body, request.header.api_version).value();
    EXPECT_EQ(body.replica_id, -1);
    kafka::ListOffsetsResponse response;
    for (const auto& topic : body.topics) {
        auto& listed = response.topics.emplace_back();
        listed.name = topic.name;
        for (const auto& partition : topic.partitions)
            if (partition.partition_index != 4)
                listed.partitions.push_back(
                    {.partition_index = partition.partition_index,
                     .offset = 100 * partition.partition_index + partition.current_leader_epoch});
    }
    return FakeBroker::respond(request, response);
}

TEST_F(ClusterTest, ListsOffsetsAtEachLeaderAndReportsEachFailure) {
    add_broker(respond_with_offsets);
    add_broker([](const kafka::Request&) { return FakeBroker::disconnect(); });
    auto& orders = metadata_.topics.emplace_back();
    orders.name = "orders";
    for (const int32_t leader : {0, 1, 0, -1, 0})
        orders.partitions.push_back(
            {.partition_index = static_cast<int32_t>(orders.partitions.size()),
             .leader_id = leader,
             .leader_epoch = 5});
    metadata_.topics.push_back({kafka::ErrorCode::topic_authorization_failed, "secret"});
    const std::vector<OffsetQuery> queries = {{"orders", 2}, {"orders", 0}, {"orders", 1},
                                              {"orders", 3}, {"orders", 4}, {"orders", 5},
                                              {"secret", 0}};
    const auto results = await<std::vector<base::Result<ListedOffset>>>(
        [&](auto done) { list_offsets(cluster(), queries, done); });
    EXPECT_EQ(results.at(0).value().offset, 205);
    EXPECT_EQ(results.at(1).value().offset, 5);
    EXPECT_THAT(results.at(2).status(), FailsWith(Code::kUnavailable, "closed the connection"));
    EXPECT_THAT(results.at(3).status(), FailsWith(Code::kUnavailable, "orders-3"));
    EXPECT_THAT(results.at(4).status(), FailsWith(Code::kUnavailable, "orders-4"));
    EXPECT_EQ(results.at(5).status().code(), Code::kNotFound);
    EXPECT_EQ(results.at(6).status().code(), Code::kPermissionDenied);
}

}  // namespace
}  // namespace kafka_client

// Requests of admin tools, other than those for topics and configs.
#include "common/kafka/messages/alter_replica_log_dirs.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/kafka/messages/describe_acls.h"
#include "common/kafka/messages/describe_client_quotas.h"
#include "common/kafka/messages/describe_configs.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/describe_log_dirs.h"
#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/describe_quorum.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/describe_user_scram_credentials.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka/messages/incremental_alter_configs.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/kafka/messages/list_config_resources.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/list_transactions.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_delete.h"
#include "common/kafka/messages/update_features.h"
#include "common/kafka/records/builder.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {
namespace {

using kafka::ErrorCode;

class AdminTest : public NodeTest {
  protected:
    /// Commits an offset, retrying until the group's coordinator is ready.
    void commit(const std::string& group, const std::string& topic) {
        kafka::FindCoordinatorRequest find;
        find.coordinator_keys = {group};
        client().call<kafka::FindCoordinatorResponse>(find, 4);
        kafka::OffsetCommitRequest request;
        request.group_id = group;
        request.topics.push_back(
            {.name = topic, .topic_id = {}, .partitions = {{.committed_offset = 1}}});
        auto error = ErrorCode::coordinator_load_in_progress;
        while (error == ErrorCode::coordinator_load_in_progress ||
               error == ErrorCode::not_coordinator)
            error = client()
                        .call<kafka::OffsetCommitResponse>(request, 8)
                        .topics.at(0)
                        .partitions.at(0)
                        .error_code;
        ASSERT_EQ(error, ErrorCode::none);
    }
};

TEST_F(AdminTest, AccessControlIsOff) {
    EXPECT_EQ(
        client().call<kafka::DescribeAclsResponse>(kafka::DescribeAclsRequest{}, 3).error_code,
        ErrorCode::security_disabled);
    kafka::CreateAclsRequest create;
    create.creations.resize(2);
    const auto created = client().call<kafka::CreateAclsResponse>(create, 3);
    ASSERT_EQ(created.results.size(), 2u);
    EXPECT_EQ(created.results[1].error_code, ErrorCode::security_disabled);
    kafka::DeleteAclsRequest remove;
    remove.filters.resize(1);
    const auto removed = client().call<kafka::DeleteAclsResponse>(remove, 3);
    ASSERT_EQ(removed.filter_results.size(), 1u);
    EXPECT_EQ(removed.filter_results[0].error_code, ErrorCode::security_disabled);
}

TEST_F(AdminTest, ANewClusterHasNoQuotasOrCredentials) {
    const auto quotas =
        client().call<kafka::DescribeClientQuotasResponse>(kafka::DescribeClientQuotasRequest{}, 1);
    EXPECT_EQ(quotas.error_code, ErrorCode::none);
    EXPECT_TRUE(quotas.entries && quotas.entries->empty());

    kafka::DescribeUserScramCredentialsRequest request;
    using Response = kafka::DescribeUserScramCredentialsResponse;
    request.users.reset();
    EXPECT_TRUE(client().call<Response>(request, 0).results.empty());
    request.users = {{"alice"}, {"bob"}, {"bob"}};
    const auto response = client().call<Response>(request, 0);
    EXPECT_EQ(response.error_code, ErrorCode::none);
    ASSERT_EQ(response.results.size(), 2u);
    EXPECT_EQ(response.results[0].error_code, ErrorCode::resource_not_found);
    EXPECT_EQ(response.results[1].error_code, ErrorCode::duplicate_resource);
}

TEST_F(AdminTest, ThereAreNoTransactions) {
    kafka::ListTransactionsRequest list;
    list.state_filters = {"Ongoing", "Sleeping"};
    const auto listed = client().call<kafka::ListTransactionsResponse>(list, 2);
    EXPECT_EQ(listed.error_code, ErrorCode::none);
    EXPECT_TRUE(listed.transaction_states.empty());
    EXPECT_EQ(listed.unknown_state_filters, std::vector<std::string>{"Sleeping"});
    kafka::DescribeTransactionsRequest describe;
    describe.transactional_ids = {"tx"};
    const auto described = client().call<kafka::DescribeTransactionsResponse>(describe, 0);
    EXPECT_EQ(described.transaction_states.at(0).error_code, ErrorCode::transactional_id_not_found);
}

/// librdkafka uses version 2, and reports only authorization errors to the application.
TEST_F(AdminTest, TransactionErrorsNameTheRequiredMetadataVersion) {
    kafka::UpdateFeaturesRequest older;
    older.feature_updates = {
        {.feature = "metadata.version", .max_version_level = 2, .upgrade_type = 2}};
    const auto updated = client().call<kafka::UpdateFeaturesResponse>(older, 1);
    ASSERT_EQ(updated.error_code, ErrorCode::none) << updated.error_message.value_or("");
    kafka::FindCoordinatorRequest request;
    request.key = "tx";
    request.key_type = 1;
    const auto one = client().call<kafka::FindCoordinatorResponse>(request, 2);
    EXPECT_EQ(one.error_code, ErrorCode::transactional_id_authorization_failed);
    EXPECT_TRUE(one.error_message.value_or("").starts_with("Transactions need metadata.version 3"));
    const auto newer = client().call<kafka::FindCoordinatorResponse>(request, 3);
    EXPECT_EQ(newer.error_code, ErrorCode::unsupported_version);
    EXPECT_EQ(newer.error_message, one.error_message);
}

TEST_F(AdminTest, AFoundCoordinatorHasKafkasErrorMessage) {
    create_topic("t", 1);
    commit("g", "t");
    kafka::FindCoordinatorRequest request;
    request.key = "g";
    EXPECT_EQ(client().call<kafka::FindCoordinatorResponse>(request, 3).error_message, "NONE");
    request = {.key = "", .coordinator_keys = {"g"}};
    const auto batched = client().call<kafka::FindCoordinatorResponse>(request, 4);
    EXPECT_EQ(batched.coordinators.at(0).error_message, "");
}

TEST_F(AdminTest, ProducersOfAPartitionAreShown) {
    create_topic("t");
    kafka::InitProducerIdRequest init;
    init.transactional_id.reset();
    const auto producer = client().call<kafka::InitProducerIdResponse>(init, 4);
    kafka::BatchBuilder builder({.producer_id = base::ProducerId{producer.producer_id},
                                 .producer_epoch = producer.producer_epoch,
                                 .base_sequence = 0});
    builder.add(1'700'000'000'000, "k", "v");
    builder.add(1'700'000'000'005, "k", "v");
    const auto batch = std::move(builder).build();
    client().call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
    const auto anonymous = batch_of({"nobody's"});
    client().call<kafka::ProduceResponse>(produce("t", 0, anonymous), 9);

    kafka::DescribeProducersRequest request;
    request.topics = {{"t", {0, 0, 1}}, {"nowhere", {0}}};
    const auto response = client().call<kafka::DescribeProducersResponse>(request, 0);
    ASSERT_EQ(response.topics.size(), 2u);
    const auto& partitions = response.topics[0].partitions;
    ASSERT_EQ(partitions.size(), 2u) << "each is told once";
    EXPECT_EQ(partitions[0].error_code, ErrorCode::none);
    ASSERT_EQ(partitions[0].active_producers.size(), 1u);
    const auto& shown = partitions[0].active_producers[0];
    EXPECT_EQ(shown.producer_id, producer.producer_id);
    EXPECT_EQ(shown.producer_epoch, producer.producer_epoch);
    EXPECT_EQ(shown.last_sequence, 1);
    EXPECT_EQ(shown.last_timestamp, 1'700'000'000'005);
    EXPECT_EQ(shown.coordinator_epoch, -1);
    EXPECT_EQ(shown.current_txn_start_offset, -1);
    EXPECT_EQ(partitions[1].error_code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(response.topics[1].partitions[0].error_code, ErrorCode::unknown_topic_or_partition);
}

TEST_F(AdminTest, LogDirectoriesHaveASizeAndKeepTheirReplicas) {
    create_topic("t");
    kafka::DescribeLogDirsRequest describe;
    describe.topics.reset();
    const auto dir = client().call<kafka::DescribeLogDirsResponse>(describe, 4).results.at(0);
    EXPECT_GT(dir.usable_bytes, 0);
    EXPECT_GE(dir.total_bytes, dir.usable_bytes);

    kafka::AlterReplicaLogDirsRequest alter;
    alter.dirs = {{dir.log_dir, {{"t", {0, 7}}}}, {"/elsewhere", {{"t", {0}}}}};
    const auto altered = client().call<kafka::AlterReplicaLogDirsResponse>(alter, 2);
    ASSERT_EQ(altered.results.size(), 2u);
    EXPECT_EQ(altered.results[0].partitions.at(0).error_code, ErrorCode::none);
    EXPECT_EQ(altered.results[0].partitions.at(1).error_code,
              ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(altered.results[1].partitions.at(0).error_code, ErrorCode::log_dir_not_found);
}

TEST_F(AdminTest, SpecialTimestampsNeedTheirListOffsetsVersion) {
    create_topic("t");
    const auto list_offset = [&](int64_t timestamp, kafka::Version version) {
        kafka::ListOffsetsRequest request;
        request.topics = {{"t", {{.timestamp = timestamp}}}};
        const auto response = client().call<kafka::ListOffsetsResponse>(request, version);
        return response.topics.at(0).partitions.at(0);
    };
    constexpr std::pair<int64_t, kafka::Version> since[] = {{-3, 7}, {-4, 8}, {-5, 9}, {-6, 11}};
    for (const auto& [timestamp, version] : since) {
        EXPECT_EQ(list_offset(timestamp, version).error_code, ErrorCode::none) << timestamp;
        const auto before = static_cast<kafka::Version>(version - 1);
        EXPECT_EQ(list_offset(timestamp, before).error_code, ErrorCode::unsupported_version);
    }
    EXPECT_EQ(list_offset(-6, 11).offset, -1) << "nothing waits to be tiered";
    EXPECT_EQ(list_offset(-7, 11).error_code, ErrorCode::unsupported_version);
    EXPECT_EQ(list_offset(-2, 1).offset, 0);
}

TEST_F(AdminTest, GroupsReportAuthorizedOperations) {
    create_topic("t");
    commit("g", "t");
    kafka::DescribeGroupsRequest request;
    request.groups = {"g"};
    const auto operations = [&] {
        return client()
            .call<kafka::DescribeGroupsResponse>(request, 5)
            .groups.at(0)
            .authorized_operations;
    };
    EXPECT_EQ(operations(), std::numeric_limits<int32_t>::min());
    request.include_authorized_operations = true;
    EXPECT_EQ(operations(), 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11);
}

TEST_F(AdminTest, OffsetsOfUnknownPartitionsCantBeDeleted) {
    create_topic("t");
    commit("g", "t");
    kafka::OffsetDeleteRequest request;
    request.group_id = "g";
    request.topics.push_back({"t", {{0}, {7}}});
    request.topics.push_back({"nowhere", {{0}}});
    const auto response = client().call<kafka::OffsetDeleteResponse>(request, 0);
    EXPECT_EQ(response.error_code, ErrorCode::none);
    std::map<std::pair<std::string, int32_t>, ErrorCode> errors;
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions)
            errors[{topic.name, p.partition_index}] = p.error_code;
    EXPECT_EQ(errors, (decltype(errors){{{"t", 0}, ErrorCode::none},
                                        {{"t", 7}, ErrorCode::unknown_topic_or_partition},
                                        {{"nowhere", 0}, ErrorCode::unknown_topic_or_partition}}));
}

TEST_F(AdminTest, TheQuorumsLeaderIsUpToDate) {
    kafka::DescribeQuorumRequest request;
    request.topics = {{"__cluster_metadata", {{0}}}};
    const auto response = client().call<kafka::DescribeQuorumResponse>(request, 2);
    const auto& leader = response.topics.at(0).partitions.at(0).current_voters.at(0);
    EXPECT_GT(leader.last_fetch_timestamp, 1'700'000'000'000);
    EXPECT_EQ(leader.last_fetch_timestamp, leader.last_caught_up_timestamp);
}

TEST_F(AdminTest, GroupsHaveConfigsBeforeTheyHaveMembers) {
    constexpr int8_t of_group = 32, set = 0;
    const std::string name = "consumer.session.timeout.ms";
    const auto described = [&] {
        kafka::DescribeConfigsRequest request;
        request.resources.push_back({of_group, "g", std::vector{name}});
        const auto response = client().call<kafka::DescribeConfigsResponse>(request, 4);
        const auto& result = response.results.at(0);
        EXPECT_EQ(result.error_code, ErrorCode::none);
        return result.configs.size() == 1 ? result.configs[0].value : std::nullopt;
    };
    EXPECT_EQ(described(), "45000");
    kafka::IncrementalAlterConfigsRequest alter;
    alter.resources.push_back({of_group, "g", {{name, set, "50000"}}});
    const auto altered = client().call<kafka::IncrementalAlterConfigsResponse>(alter, 1);
    EXPECT_EQ(altered.responses.at(0).error_code, ErrorCode::none);
    EXPECT_EQ(described(), "50000");
    kafka::ListConfigResourcesRequest list;
    list.resource_types = {of_group};
    const auto listed = client().call<kafka::ListConfigResourcesResponse>(list, 1);
    ASSERT_EQ(listed.config_resources.size(), 1u);
    EXPECT_EQ(listed.config_resources[0].resource_name, "g");
}

TEST_F(AdminTest, TheBrokersIdHasBothOfItsNames) {
    kafka::DescribeConfigsRequest request;
    request.resources.push_back({4, "0", std::vector<std::string>{"broker.id", "node.id"}});
    const auto response = client().call<kafka::DescribeConfigsResponse>(request, 4);
    ASSERT_EQ(response.results.at(0).configs.size(), 2u);
    for (const auto& config : response.results[0].configs) EXPECT_EQ(config.value, "0");
}

}  // namespace
}  // namespace tests

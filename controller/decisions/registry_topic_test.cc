#include "controller/decisions/registry_topic.h"

#include <gtest/gtest.h>

#include "common/metadata/internal_topics.h"
#include "common/security/rights/acls.h"
#include "controller/decisions/features.h"
#include "controller/decisions/reassignments.h"
#include "controller/decisions/security.h"
#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace controller {
namespace {

class RegistryTopicTest : public testing::Test {
  protected:
    using Code = kafka::ErrorCode;

    RegistryTopicTest() { set_level(metadata::kLevelWithSchemaRegistry); }

    void set_level(int16_t level) {
        cluster.replay({metadata::feature_record(metadata::kMetadataVersion, level)});
    }
    Code create(const std::string& name, bool marked) {
        kafka::CreateTopicsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = 1;
        topic.replication_factor = 1;
        if (marked)
            for (const auto& config : metadata::registry_topic.configs)
                topic.configs.push_back({std::string(config.name), std::string(config.value)});
        return cluster.commit(create_topics(cluster.state(), request, cluster.next_ids(1), 0))
            .topics.at(0)
            .error_code;
    }
    Code allow_subject() {
        const kafka::CreateAclsRequest request{{{100, "orders-value", 3, "User:ann", "*", 3, 3}}};
        return cluster.commit(create_acls(cluster.state(), request)).results.at(0).error_code;
    }
    size_t remove_acls_of_type(rights::ResourceType type) {
        const kafka::DeleteAclsRequest request{
            {{static_cast<int8_t>(type), std::nullopt, 1, std::nullopt, std::nullopt, 1, 1}}};
        return cluster.commit(delete_acls(cluster.state(), request))
            .filter_results.at(0)
            .matching_acls.size();
    }
    std::string downgrade_error() {
        const metadata::ImagePtr before = cluster.image();
        for (const auto& [id, broker] : before->brokers()) {
            metadata::Broker upgraded = *broker;
            upgraded.features = metadata::supported_features();
            ++upgraded.epoch;
            cluster.replay({metadata::broker_record(upgraded)});
        }
        kafka::UpdateFeaturesRequest request;
        auto& update = request.feature_updates.emplace_back();
        update.feature = metadata::kMetadataVersion;
        update.max_version_level = metadata::kLevelWithSchemaRegistry - 1;
        update.allow_downgrade = true;
        return update_features(cluster.state(), {}, request).response.error_message.value_or("");
    }

    TestCluster cluster{3};
};

TEST_F(RegistryTopicTest, IsRecognizedByItsMarkerAndNotByItsName) {
    ASSERT_EQ(create("_schemas", false), Code::none);
    EXPECT_EQ(cluster.image()->registry_topic(), nullptr);
    EXPECT_TRUE(metadata::topic_policy(*cluster.image(), "_schemas").clients_may_write());
    ASSERT_EQ(create("ours", true), Code::none);
    EXPECT_FALSE(metadata::topic_policy(*cluster.image(), "ours").clients_may_write());
    EXPECT_EQ(through_a_snapshot(*cluster.image())->registry_topic()->name, "ours");
}

TEST_F(RegistryTopicTest, ThereIsOnlyOne) {
    ASSERT_EQ(create("_schemas", true), Code::none);
    EXPECT_EQ(create("second", true), Code::topic_already_exists);
    ASSERT_EQ(create("second", false), Code::none);
    EXPECT_EQ(cluster.set_topic_config("second", "schema.registry.store", "true"),
              Code::policy_violation);
}

TEST_F(RegistryTopicTest, KeepsTheConfigsThatItsRecordsDependOn) {
    ASSERT_EQ(create("_schemas", true), Code::none);
    EXPECT_EQ(cluster.set_topic_config("_schemas", "cleanup.policy", "delete"),
              Code::policy_violation);
    EXPECT_EQ(cluster.set_topic_config("_schemas", "schema.registry.store", "false"),
              Code::policy_violation);
    EXPECT_EQ(cluster.set_topic_config("_schemas", "value.schema.validation.strict", "TRUE"),
              Code::policy_violation);
    EXPECT_EQ(cluster.set_topic_config("_schemas", "errors.deadletterqueue.group.enable", "true"),
              Code::policy_violation);
    EXPECT_EQ(cluster.set_topic_config("_schemas", "min.insync.replicas", "1"), Code::none);
}

TEST_F(RegistryTopicTest, IsNeitherDeletedNorGrownForABrokerThatDoesNotKnowItYet) {
    ASSERT_EQ(create("_schemas", true), Code::none);
    kafka::DeleteTopicsRequest deletion;
    deletion.topic_names = {"_schemas"};
    EXPECT_EQ(delete_topics(cluster.state(), deletion).response.responses.at(0).error_code,
              Code::invalid_topic_exception);
    kafka::CreatePartitionsRequest growth;
    growth.topics.push_back({.name = "_schemas", .count = 2, .assignments = std::nullopt});
    EXPECT_EQ(create_partitions(cluster.state(), growth, 0).response.results.at(0).error_code,
              Code::invalid_topic_exception);
}

TEST_F(RegistryTopicTest, GetsReplicasAsBrokersJoin) {
    ASSERT_EQ(create("_schemas", false), Code::none);
    ASSERT_EQ(create("ours", true), Code::none);
    cluster.replay(add_internal_replicas(cluster.state()));
    EXPECT_EQ(cluster.image()->topic("ours")->partitions.at(0)->replicas.size(), 3);
    EXPECT_EQ(cluster.image()->topic("_schemas")->partitions.at(0)->replicas.size(), 1);
}

TEST_F(RegistryTopicTest, NeitherItNorAclsForSubjectsExistBesideOlderNodes) {
    set_level(metadata::kLevelWithSchemaRegistry - 1);
    EXPECT_EQ(create("_schemas", true), Code::unsupported_version);
    EXPECT_EQ(allow_subject(), Code::unsupported_version);
}

TEST_F(RegistryTopicTest, ItAndValidationAndAclsForSubjectsPreventADowngrade) {
    EXPECT_EQ(downgrade_error(), "");
    ASSERT_EQ(create("orders", false), Code::none);
    ASSERT_EQ(cluster.set_topic_config("orders", "confluent.value.schema.validation", "true"),
              Code::none);
    EXPECT_TRUE(downgrade_error().starts_with("topic orders has schema validation"));
    ASSERT_EQ(allow_subject(), Code::none);
    EXPECT_TRUE(downgrade_error().starts_with("there are ACLs for subjects"));
    ASSERT_EQ(create("_schemas", true), Code::none);
    EXPECT_TRUE(downgrade_error().starts_with("the cluster has schemas"));
}

TEST_F(RegistryTopicTest, TheFilterAnyOfARequestSkipsSubjectsAndASnapshotDoesNot) {
    ASSERT_EQ(allow_subject(), Code::none);
    EXPECT_EQ(through_a_snapshot(*cluster.image())->acls()->size(), 1);
    EXPECT_EQ(remove_acls_of_type(rights::ResourceType::any), 0);
    EXPECT_EQ(remove_acls_of_type(rights::ResourceType::subject), 1);
}

}  // namespace
}  // namespace controller

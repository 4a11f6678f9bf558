#include "controller/decisions/configs.h"

#include <gtest/gtest.h>

#include "common/metadata/features.h"
#include "controller/decisions/security.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

using kafka::ErrorCode;

constexpr int8_t kTopicResource = 2, kBrokerResource = 4, kGroupResource = 32;
constexpr int8_t kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3;

class AlterConfigs : public testing::Test {
  protected:
    AlterConfigs() { cluster.replay({metadata::topic_record("t", {1, 1})}); }

    struct Change {
        std::string name;
        int8_t operation;
        std::optional<std::string> value;
    };
    kafka::IncrementalAlterConfigsResponse change(int8_t type, const std::string& name,
                                                  const std::vector<Change>& changes,
                                                  bool validate = false, int times = 1) {
        kafka::IncrementalAlterConfigsRequest request;
        request.validate_only = validate;
        for (int i = 0; i < times; ++i) {
            auto& r = request.resources.emplace_back();
            r.resource_type = type;
            r.resource_name = name;
            for (const auto& c : changes) r.configs.push_back({c.name, c.operation, c.value});
        }
        auto decision = incremental_alter_configs(cluster.state(), request);
        records = decision.records.size();
        return cluster.commit(std::move(decision));
    }
    ErrorCode code(int8_t type, const std::string& name, const std::vector<Change>& changes) {
        auto response = change(type, name, changes);
        EXPECT_EQ(response.responses.size(), 1u);
        EXPECT_EQ(response.responses[0].resource_name, name);
        EXPECT_EQ(response.responses[0].error_message.has_value(),
                  response.responses[0].error_code != ErrorCode::none);
        return response.responses[0].error_code;
    }
    kafka::AlterConfigsResponse replace(
        const std::string& topic,
        const std::vector<std::pair<std::string, std::optional<std::string>>>& configs) {
        kafka::AlterConfigsRequest request;
        auto& r = request.resources.emplace_back();
        r.resource_type = kTopicResource;
        r.resource_name = topic;
        for (const auto& [key, value] : configs) r.configs.push_back({key, value});
        auto decision = alter_configs(cluster.state(), request);
        records = decision.records.size();
        return cluster.commit(std::move(decision));
    }
    const config::Configs& topic() const { return cluster.image()->topic_configs("t"); }
    void set_level(int16_t level) {
        cluster.replay({metadata::feature_record(metadata::kMetadataVersion, level)});
    }

    TestCluster cluster{2};
    size_t records = 0;
};

TEST_F(AlterConfigs, SetAndDelete) {
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kSet, "5"}, {"segment.ms", kSet, "7"}}),
              ErrorCode::none);
    EXPECT_EQ(topic(), (config::Configs{{"retention.ms", "5"}, {"segment.ms", "7"}}));
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kSet, "5"}}), ErrorCode::none);
    EXPECT_EQ(records, 0u) << "nothing changed";
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kDelete, std::nullopt}}),
              ErrorCode::none);
    EXPECT_EQ(topic(), (config::Configs{{"segment.ms", "7"}}));
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kDelete, std::nullopt}}),
              ErrorCode::none);
    EXPECT_EQ(records, 0u);
}

TEST_F(AlterConfigs, ListsGrowAndShrink) {
    EXPECT_EQ(code(kTopicResource, "t", {{"cleanup.policy", kAppend, "compact"}}), ErrorCode::none);
    EXPECT_EQ(topic().at("cleanup.policy"), "delete,compact") << "from the default on";
    EXPECT_EQ(code(kTopicResource, "t", {{"cleanup.policy", kAppend, "compact"}}), ErrorCode::none);
    EXPECT_EQ(topic().at("cleanup.policy"), "delete,compact");
    EXPECT_EQ(code(kTopicResource, "t", {{"cleanup.policy", kSubtract, "delete"}}),
              ErrorCode::none);
    EXPECT_EQ(topic().at("cleanup.policy"), "compact");
    EXPECT_EQ(code(kTopicResource, "t", {{"cleanup.policy", kAppend, "keep"}}),
              ErrorCode::invalid_config);
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kAppend, "1"}}),
              ErrorCode::invalid_config);
    EXPECT_EQ(topic().at("cleanup.policy"), "compact");
}

TEST_F(AlterConfigs, Brokers) {
    EXPECT_EQ(code(kBrokerResource, "1", {{"log.retention.ms", kSet, "5"}}), ErrorCode::none);
    EXPECT_EQ(code(kBrokerResource, "", {{"log.retention.ms", kSet, "6"}}), ErrorCode::none);
    EXPECT_EQ(cluster.image()->broker_configs(base::BrokerId{1}).at("log.retention.ms"), "5");
    EXPECT_EQ(cluster.image()->cluster_configs().at("log.retention.ms"), "6");
    EXPECT_EQ(code(kBrokerResource, "1", {{"log.retention.ms", kDelete, std::nullopt}}),
              ErrorCode::none);
    EXPECT_TRUE(cluster.image()->broker_configs(base::BrokerId{1}).empty());
}

/// What kafka-reassign-partitions sets for --throttle, and deletes at the end and for --cancel.
TEST_F(AlterConfigs, ThrottlesOfReassignmentsComeAndGo) {
    for (const std::string side : {"leader", "follower"}) {
        const std::string rate = side + ".replication.throttled.rate";
        const std::string replicas = side + ".replication.throttled.replicas";
        EXPECT_EQ(code(kBrokerResource, "1", {{rate, kDelete, std::nullopt}}), ErrorCode::none);
        EXPECT_EQ(code(kBrokerResource, "1", {{rate, kSet, "1000"}}), ErrorCode::none);
        EXPECT_EQ(cluster.image()->broker_configs(base::BrokerId{1}).at(rate), "1000");
        EXPECT_EQ(code(kBrokerResource, "1", {{rate, kSet, "-1"}}), ErrorCode::invalid_config);
        EXPECT_EQ(code(kBrokerResource, "1", {{rate, kDelete, std::nullopt}}), ErrorCode::none);
        EXPECT_TRUE(cluster.image()->broker_configs(base::BrokerId{1}).empty());
        for (const std::string good : {"*", "", "0:1", "0:1,12:0"})
            EXPECT_EQ(code(kTopicResource, "t", {{replicas, kSet, good}}), ErrorCode::none) << good;
        for (const std::string bad :
             {"0", "0:", ":1", "*,0:1", "a:1", "0:1:2", "-1:0", "-0:1", "0:3000000000"})
            EXPECT_EQ(code(kTopicResource, "t", {{replicas, kSet, bad}}), ErrorCode::invalid_config)
                << bad;
        EXPECT_EQ(code(kTopicResource, "t", {{replicas, kDelete, std::nullopt}}), ErrorCode::none);
        EXPECT_TRUE(topic().empty());
    }
}

TEST_F(AlterConfigs, RefusesEachForItsReason) {
    struct Row {
        int8_t type;
        std::string name;
        std::vector<Change> changes;
        ErrorCode code;
    };
    for (const auto& row : std::vector<Row>{
             {kTopicResource, "nowhere", {}, ErrorCode::unknown_topic_or_partition},
             {kBrokerResource, "7", {}, ErrorCode::broker_id_not_registered},
             {kBrokerResource, "x", {}, ErrorCode::invalid_request},
             {kBrokerResource, "-1", {}, ErrorCode::invalid_request},
             {kBrokerResource, "1 ", {}, ErrorCode::invalid_request},
             {8, "0", {}, ErrorCode::invalid_request},
             {16, "m", {}, ErrorCode::invalid_request},
             {0, "", {}, ErrorCode::invalid_request},
             {kTopicResource, "t", {{"no.such", kSet, "1"}}, ErrorCode::invalid_config},
             {kTopicResource,
              "t",
              {{"remote.storage.enable", kSet, "true"}},
              ErrorCode::invalid_config},
             {kTopicResource, "t", {{"log.retention.ms", kSet, "1"}}, ErrorCode::invalid_config},
             {kTopicResource, "t", {{"retention.ms", kSet, "x"}}, ErrorCode::invalid_config},
             {kTopicResource,
              "t",
              {{"retention.ms", kSet, std::nullopt}},
              ErrorCode::invalid_request},
             {kTopicResource, "t", {{"retention.ms", 4, "1"}}, ErrorCode::invalid_request},
             {kTopicResource, "t", {{"retention.ms", -1, "1"}}, ErrorCode::invalid_request},
             {kTopicResource,
              "t",
              {{"retention.ms", kSet, "1"}, {"retention.ms", kDelete, std::nullopt}},
              ErrorCode::invalid_request},
             {kTopicResource,
              "t",
              {{"min.compaction.lag.ms", kSet, "9"}, {"max.compaction.lag.ms", kSet, "8"}},
              ErrorCode::invalid_config},
             {kTopicResource,
              "t",
              {{"leader.replication.throttled.replicas", kSet, std::string(32 * 1024 + 1, 'a')}},
              ErrorCode::invalid_config},
             {kBrokerResource,
              "1",
              {{"listeners", kSet, "PLAINTEXT://:1"}},
              ErrorCode::invalid_request},
             {kBrokerResource, "1", {{"num.partitions", kSet, "4"}}, ErrorCode::invalid_request},
             {kBrokerResource,
              "1",
              {{"log.dir.failure.timeout.ms", kSet, "4"}},
              ErrorCode::invalid_request},
             {kBrokerResource,
              "1",
              {{"ssl.keystore.location", kSet, "/k"}},
              ErrorCode::invalid_request},
             {kBrokerResource,
              "1",
              {{"ssl.client.auth", kSet, "required"}},
              ErrorCode::invalid_config},
             {kBrokerResource, "1", {{"num.io.threads", kSet, "0"}}, ErrorCode::invalid_config},
             {kBrokerResource, "1", {{"log.retention.m", kSet, "1"}}, ErrorCode::invalid_config},
             {kBrokerResource, "", {{"ssl.client.auth", kSet, "none"}}, ErrorCode::invalid_request},
             {kBrokerResource, "", {{"retention.ms", kSet, "1"}}, ErrorCode::invalid_config},
         }) {
        EXPECT_EQ(code(row.type, row.name, row.changes), row.code) << row.name;
        EXPECT_EQ(records, 0u);
    }
    auto twice = change(kTopicResource, "t", {{"retention.ms", kSet, "1"}}, false, 2);
    ASSERT_EQ(twice.responses.size(), 1u);
    EXPECT_EQ(twice.responses[0].error_code, ErrorCode::invalid_request);
}

/// MirrorMaker 2 deletes every option that is at its default where it copies from, those that are
/// not known here among them, in the request that sets the others.
TEST_F(AlterConfigs, RemovingWhatIsNotThereLeavesTheOtherChangesAlone) {
    EXPECT_EQ(code(kTopicResource, "t",
                   {{"retention.ms", kSet, "43200000"}, {"no.such", kDelete, std::nullopt}}),
              ErrorCode::none);
    EXPECT_EQ(topic(), (config::Configs{{"retention.ms", "43200000"}}));
    EXPECT_EQ(code(kBrokerResource, "1", {{"num.partitions", kDelete, std::nullopt}}),
              ErrorCode::none);
    EXPECT_EQ(records, 0u);
}

TEST_F(AlterConfigs, WhatKafkaTakesAtRunTimeIsTaken) {
    const std::vector<std::pair<std::string, std::string>> of_topics{
        {"remote.storage.enable", "false"},
        {"remote.log.copy.disable", "false"},
        {"remote.log.delete.on.disable", "true"},
        {"local.retention.ms", "-2"},
        {"local.retention.bytes", "-2"},
        {"remote.copy.lag.ms", "0"},
        {"remote.copy.lag.bytes", "-1"},
        {"max.decompressed.message.bytes", "1000000"},
        {"errors.deadletterqueue.group.enable", "false"},
        {"internal.segment.bytes", "1048576"},
    };
    for (const auto& [name, value] : of_topics) {
        EXPECT_EQ(code(kTopicResource, "t", {{name, kSet, value}}), ErrorCode::none) << name;
        EXPECT_EQ(topic().at(name), value);
    }
    const std::vector<std::pair<std::string, std::string>> of_brokers{
        {"log.cleaner.threads", "2"},
        {"num.replica.fetchers", "2"},
        {"num.io.threads", "9"},
        {"num.network.threads", "3"},
        {"background.threads", "3"},
        {"num.recovery.threads.per.data.dir", "3"},
        {"max.connections", "100"},
        {"max.connections.per.ip", "1000"},
        {"max.connection.creation.rate", "1000"},
        {"transaction.partition.verification.enable", "false"},
        {"remote.fetch.max.wait.ms", "500"},
        {"metric.reporters", ""},
    };
    for (const auto& [name, value] : of_brokers)
        for (const char* broker : {"", "1"})
            EXPECT_EQ(code(kBrokerResource, broker, {{name, kSet, value}}), ErrorCode::none)
                << name;
    EXPECT_EQ(cluster.image()->cluster_configs().size(), of_brokers.size());
    EXPECT_EQ(code(kBrokerResource, "1",
                   {{"ssl.client.auth", kSet, "none"},
                    {"sasl.kerberos.min.time.before.relogin", kSet, "58000"}}),
              ErrorCode::none);
}

TEST_F(AlterConfigs, ConnectionLimitsMustAdmitSomeClient) {
    const std::string per_ip = "max.connections.per.ip", overrides = per_ip + ".overrides";
    for (const char* broker : {"", "1"}) {
        for (const char* zero : {"0", "00"})
            EXPECT_EQ(code(kBrokerResource, broker, {{"max.connections", kSet, zero}}),
                      ErrorCode::invalid_request);
        EXPECT_EQ(code(kBrokerResource, broker, {{per_ip, kSet, "0"}}), ErrorCode::invalid_request);
        EXPECT_EQ(
            code(kBrokerResource, broker, {{per_ip, kSet, "0"}, {overrides, kSet, "10.0.0.7:5"}}),
            ErrorCode::none);
        EXPECT_EQ(code(kBrokerResource, broker, {{overrides, kSet, ""}}),
                  ErrorCode::invalid_request);
    }
}

TEST_F(AlterConfigs, SchemaValidationNeedsALevelThatOlderBrokersLack) {
    const std::string name = "value.schema.validation.strict";
    set_level(metadata::kLevelWithSchemaRegistry - 1);
    EXPECT_EQ(code(kTopicResource, "t", {{name, kSet, "TRUE"}}), ErrorCode::unsupported_version);
    EXPECT_EQ(code(kTopicResource, "t", {{name, kSet, "false"}}), ErrorCode::none);
    set_level(metadata::kLevelWithSchemaRegistry);
    EXPECT_EQ(code(kTopicResource, "t", {{name, kSet, "true"}}), ErrorCode::none);
}

TEST_F(AlterConfigs, GroupsNeedNotBeThere) {
    const std::string name = "consumer.session.timeout.ms";
    EXPECT_EQ(code(kGroupResource, "g", {{name, kSet, "50000"}}), ErrorCode::unsupported_version);
    set_level(metadata::kLevelWithGroupConfigs);
    EXPECT_EQ(code(kGroupResource, "g", {{name, kSet, "50000"}}), ErrorCode::none);
    EXPECT_EQ(cluster.image()->group_configs("g"), (config::Configs{{name, "50000"}}));
    EXPECT_EQ(code(kGroupResource, "g", {{"streams.rack.aware.assignment.tags", kAppend, "zone"}}),
              ErrorCode::none);
    EXPECT_EQ(cluster.image()->group_configs("g").size(), 2u);
    EXPECT_EQ(code(kGroupResource, "", {{name, kSet, "50000"}}), ErrorCode::invalid_request);
    for (const auto& [config, value] : std::vector<std::pair<std::string, std::string>>{
             {name, "44999"},
             {"retention.ms", "1"},
             {name, "60001"},
             {"errors.deadletterqueue.topic.name", "__dead"}})
        EXPECT_EQ(code(kGroupResource, "g", {{config, kSet, value}}), ErrorCode::invalid_config)
            << config;
    EXPECT_EQ(code(kGroupResource, "g",
                   {{name, kDelete, std::nullopt},
                    {"streams.rack.aware.assignment.tags", kDelete, std::nullopt}}),
              ErrorCode::none);
    EXPECT_TRUE(cluster.image()->all_group_configs().empty());
}

TEST_F(AlterConfigs, OfMoreGroupsThanARequestMayChangeNoneIs) {
    set_level(metadata::kLevelWithGroupConfigs);
    kafka::IncrementalAlterConfigsRequest request;
    for (size_t i = 0; i <= max_changes; ++i)
        request.resources.push_back(
            {kGroupResource, std::to_string(i), {{"consumer.session.timeout.ms", kSet, "50000"}}});
    request.resources.push_back({kTopicResource, "t", {{"retention.ms", kSet, "5"}}});
    const auto response = cluster.commit(incremental_alter_configs(cluster.state(), request));
    EXPECT_EQ(response.responses.front().error_code, ErrorCode::policy_violation);
    EXPECT_EQ(response.responses.back().error_code, ErrorCode::none);
    EXPECT_TRUE(cluster.image()->all_group_configs().empty());
}

TEST_F(AlterConfigs, ValuesAreStoredInTheOneFormThatKafkaShows) {
    EXPECT_EQ(code(kTopicResource, "t",
                   {{"cleanup.policy", kSet, "compact, delete"},
                    {"unclean.leader.election.enable", kSet, "TRUE"},
                    {"retention.ms", kSet, "+0003600000"},
                    {"min.cleanable.dirty.ratio", kSet, ".3"}}),
              ErrorCode::none);
    EXPECT_EQ(topic(), (config::Configs{{"cleanup.policy", "compact,delete"},
                                        {"unclean.leader.election.enable", "true"},
                                        {"retention.ms", "3600000"},
                                        {"min.cleanable.dirty.ratio", "0.3"}}));
}

/// As after a downgrade, or beside nodes of a later version.
TEST_F(AlterConfigs, ValuesThatOnlyAnotherVersionCanReadStayBesideAChange) {
    cluster.replay({metadata::topic_config_record("t", "compression.type", "zst9"),
                    metadata::topic_config_record("t", "min.compaction.lag.ms", "one day"),
                    metadata::topic_config_record("t", "later", "1")});
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kSet, "5"}}), ErrorCode::none);
    EXPECT_EQ(topic().at("compression.type"), "zst9");
    EXPECT_EQ(topic().size(), 4u);
    EXPECT_EQ(code(kTopicResource, "t",
                   {{"later", kDelete, std::nullopt}, {"compression.type", kSet, "zstd"}}),
              ErrorCode::none);
    EXPECT_EQ(topic().at("compression.type"), "zstd");
    EXPECT_EQ(topic().size(), 3u);
}

TEST_F(AlterConfigs, AResourceIsChangedWholeOrNotAtAll) {
    EXPECT_EQ(code(kTopicResource, "t", {{"retention.ms", kSet, "5"}, {"segment.ms", kSet, "0"}}),
              ErrorCode::invalid_config);
    EXPECT_TRUE(topic().empty());
}

TEST_F(AlterConfigs, ValidateOnlyChangesNothing) {
    auto response = change(kTopicResource, "t", {{"retention.ms", kSet, "5"}}, true);
    EXPECT_EQ(response.responses[0].error_code, ErrorCode::none);
    EXPECT_TRUE(topic().empty());
}

TEST_F(AlterConfigs, TheOlderRequestReplacesAll) {
    replace("t", {{"retention.ms", "5"}, {"segment.ms", "7"}});
    EXPECT_EQ(topic().size(), 2u);
    replace("t", {{"segment.ms", "8"}});
    EXPECT_EQ(topic(), (config::Configs{{"segment.ms", "8"}}));
    EXPECT_EQ(replace("t", {{"segment.ms", std::nullopt}}).responses[0].error_code,
              ErrorCode::invalid_request);
    EXPECT_EQ(replace("t", {{"segment.ms", "1"}, {"segment.ms", "2"}}).responses[0].error_code,
              ErrorCode::invalid_request);
    EXPECT_EQ(replace("nowhere", {}).responses[0].error_code,
              ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(topic(), (config::Configs{{"segment.ms", "8"}}));
    replace("t", {});
    EXPECT_TRUE(topic().empty());
}

TEST_F(AlterConfigs, TheOlderRequestKeepsAnInternalTopicCompacted) {
    const std::string offsets = "__consumer_offsets";
    cluster.replay({metadata::topic_record(offsets, {2, 2}),
                    metadata::topic_config_record(offsets, "cleanup.policy", "compact"),
                    metadata::topic_config_record(offsets, "segment.ms", "7")});
    replace(offsets, {{"retention.ms", "1000"}});
    EXPECT_EQ(cluster.image()->topic_configs(offsets),
              (config::Configs{{"cleanup.policy", "compact"}, {"retention.ms", "1000"}}));
}

TEST_F(AlterConfigs, EmptyRequestsGetEmptyAnswers) {
    EXPECT_TRUE(incremental_alter_configs(cluster.state(), {}).response.responses.empty());
    EXPECT_TRUE(alter_configs(cluster.state(), {}).response.responses.empty());
}

}  // namespace
}  // namespace controller

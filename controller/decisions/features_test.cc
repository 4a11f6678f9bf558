#include "controller/decisions/features.h"

#include <gtest/gtest.h>

#include "controller/decisions/testing.h"

namespace controller {
namespace {

using kafka::ErrorCode;

class Features : public testing::Test {
  protected:
    Features() { cluster.replay({metadata::feature_record("metadata.version", 1)}); }
    void add_broker(int id, metadata::FeatureRange range) {
        metadata::Broker b;
        b.id = base::BrokerId{id};
        b.features["metadata.version"] = range;
        cluster.replay({metadata::broker_record(b)});
    }
    ErrorCode update(int16_t level, int8_t kind = 1, bool validate_only = false,
                     const std::string& name = "metadata.version") {
        kafka::UpdateFeaturesRequest request;
        request.validate_only = validate_only;
        auto& f = request.feature_updates.emplace_back();
        f.feature = name;
        f.max_version_level = level;
        f.upgrade_type = kind;
        const auto response = cluster.commit(update_features(cluster.state(), members, request));
        why = response.error_message.value_or("");
        return response.error_code;
    }
    int16_t level(const std::string& name = "metadata.version") {
        return metadata::level_of(*cluster.image(), name);
    }
    /// Both at once, `first` before `second`.
    ErrorCode update(std::pair<std::string, int16_t> first,
                     std::pair<std::string, int16_t> second) {
        kafka::UpdateFeaturesRequest request;
        for (const auto& [name, to] : {first, second})
            request.feature_updates.push_back({.feature = name, .max_version_level = to});
        return cluster.commit(update_features(cluster.state(), members, request)).error_code;
    }

    TestCluster cluster{0};
    std::vector<QuorumMember> members;
    std::string why;  // the last update was refused
};

TEST_F(Features, RiseWhenEveryBrokerCan) {
    add_broker(0, {1, 2});
    add_broker(1, {1, 1});
    EXPECT_EQ(update(2), ErrorCode::invalid_update_version);
    EXPECT_EQ(why, "node 1 supports metadata.version 1, not 2");
    add_broker(1, {1, 3});
    EXPECT_EQ(update(2, 1, true), ErrorCode::none);
    EXPECT_EQ(level(), 1) << "only asked whether it could";
    EXPECT_EQ(update(2), ErrorCode::none);
    EXPECT_EQ(level(), 2);
    EXPECT_EQ(update(99), ErrorCode::invalid_update_version) << "this node can't";
    EXPECT_EQ(update(0), ErrorCode::invalid_update_version);
    EXPECT_EQ(update(1, 1, false, "nothing"), ErrorCode::invalid_update_version);
    EXPECT_EQ(update(2, 9), ErrorCode::invalid_request);
}

TEST_F(Features, EligibleLeaderReplicasAreAlwaysOn) {
    const std::string name = "eligible.leader.replicas.version";
    EXPECT_EQ(update(1, 1, false, name), ErrorCode::none);
    EXPECT_EQ(level(name), 0) << "older nodes could not replay its record";
    EXPECT_EQ(update(0, 2, false, name), ErrorCode::invalid_update_version);
}

TEST_F(Features, AControllerThatIsNoBrokerCounts) {
    add_broker(1, {1, 2});
    members = {{1, std::nullopt}, {7, metadata::Features{{"metadata.version", {1, 1}}}}};
    EXPECT_EQ(update(2), ErrorCode::invalid_update_version);
    EXPECT_EQ(why, "node 7 supports metadata.version 1, not 2");
    members[1].features.reset();
    EXPECT_EQ(update(2), ErrorCode::invalid_update_version);
    EXPECT_NE(why.find("node 7 is not connected"), std::string::npos) << why;
    members[1].features = metadata::supported_features();
    EXPECT_EQ(update(2), ErrorCode::none) << "of broker 1 its registration tells";
}

TEST_F(Features, FallOnlyIfNothingIsLost) {
    EXPECT_EQ(update(2), ErrorCode::none);
    metadata::Partition p;
    p.replicas = p.isr = {base::BrokerId{0}};
    p.leader = base::BrokerId{0};
    p.recovering = true;
    cluster.replay({metadata::topic_record("t", {1, 1}), metadata::partition_record({1, 1}, p)});
    EXPECT_EQ(update(1), ErrorCode::invalid_update_version);
    EXPECT_EQ(update(1, 2), ErrorCode::invalid_update_version);
    EXPECT_EQ(update(1, 3), ErrorCode::invalid_update_version);
    p.recovering = false;
    cluster.replay({metadata::partition_record({1, 1}, p)});
    EXPECT_EQ(update(1, 2), ErrorCode::none);
    EXPECT_EQ(level(), 1);
}

TEST_F(Features, TheTransactionVersionNeedsAMetadataVersion) {
    const std::string of_metadata = "metadata.version", of_transactions = "transaction.version";
    EXPECT_EQ(update(2, 1, false, of_transactions), ErrorCode::invalid_update_version);
    EXPECT_EQ(why, "transaction.version 2 needs metadata.version 3: raise that, too");
    EXPECT_EQ(update({of_transactions, 2}, {of_metadata, 2}), ErrorCode::invalid_update_version);
    EXPECT_EQ(level(of_transactions), 0);
    EXPECT_EQ(update({of_transactions, 2}, {of_metadata, 3}), ErrorCode::none);
    EXPECT_EQ(level(of_transactions), 2);
    EXPECT_EQ(update(1, 2, false, of_transactions), ErrorCode::none);
    EXPECT_EQ(update(2, 2), ErrorCode::none);
    EXPECT_EQ(level(), 2);
    EXPECT_EQ(level(of_transactions), 0) << "it went with it";
}

TEST_F(Features, ATopicThatMayHaveBeenCompactedKeepsTheMetadataVersion) {
    EXPECT_EQ(update(2), ErrorCode::none);
    cluster.replay({metadata::topic_record("t", {1, 1}),
                    metadata::topic_config_record("t", "cleanup.policy", "compact")});
    EXPECT_EQ(update(1, 2), ErrorCode::none) << "nothing was compacted yet";
    EXPECT_EQ(update(3), ErrorCode::none);
    cluster.replay({metadata::topic_config_record("t", "cleanup.policy", "delete")});
    EXPECT_EQ(update(2, 2), ErrorCode::invalid_update_version);
    EXPECT_EQ(why,
              "topic t may have been compacted, now or under an earlier cleanup.policy, which "
              "nodes of level 2 can't copy");
    EXPECT_EQ(level(), 3);
}

TEST_F(Features, WhatOnlyLevelFourRecordsKeepsIt) {
    const rights::Acl acl{{rights::ResourceType::topic, "t"},
                          "User:ann",
                          "*",
                          rights::Operation::read,
                          rights::Permission::allow};
    const rights::QuotaEntity ann{.user = "ann", .client_id = {}, .ip = {}};
    const auto sha256 = identity::Hash::sha256;
    const auto rate = rights::Quota::producer_byte_rate;
    const std::pair<v1::Record, v1::Record> there_and_gone[] = {
        {metadata::acl_record(acl), metadata::acl_record(acl, true)},
        {metadata::quota_record(rate, ann, 1), metadata::quota_record(rate, ann, std::nullopt)},
        {metadata::scram_record("ann", sha256, identity::ScramCredential{"a", "b", "c", 4096}),
         metadata::scram_record("ann", sha256, std::nullopt)}};
    for (const auto& [there, gone] : there_and_gone) {
        EXPECT_EQ(update(4), ErrorCode::none);
        cluster.replay({there});
        EXPECT_EQ(update(3, 2), ErrorCode::invalid_update_version);
        EXPECT_EQ(why,
                  "there are SCRAM users, ACLs or quotas, which level 3 can't record: delete them");
        cluster.replay({gone});
        EXPECT_EQ(update(3, 2), ErrorCode::none) << why;
    }
}

TEST_F(Features, DelegationTokensKeepLevelFive) {
    EXPECT_EQ(update(5), ErrorCode::none);
    cluster.replay({metadata::token_record("id", metadata::DelegationToken{.owner = "User:ann"})});
    EXPECT_EQ(update(4, 2), ErrorCode::invalid_update_version);
    EXPECT_EQ(why, "there are delegation tokens, which level 4 can't record: expire them");
    cluster.replay({metadata::token_record("id", std::nullopt)});
    EXPECT_EQ(update(4, 2), ErrorCode::none) << why;
}

TEST_F(Features, ConfigsOfGroupsKeepLevelSix) {
    EXPECT_EQ(update(6), ErrorCode::none);
    cluster.replay({metadata::group_config_record("g", "consumer.session.timeout.ms", "50000")});
    EXPECT_EQ(update(5, 2), ErrorCode::invalid_update_version);
    EXPECT_EQ(why, "there are configs of groups, which level 5 can't record: delete them");
    cluster.replay(
        {metadata::group_config_record("g", "consumer.session.timeout.ms", std::nullopt)});
    EXPECT_EQ(update(5, 2), ErrorCode::none) << why;
}

TEST_F(Features, AclsForRangesAndGroupsKeepLevelEight) {
    for (const auto& [principal, host] : {std::pair("Group:g", "*"), {"User:ann", "10.0.0.0/8"}}) {
        const rights::Acl acl{{rights::ResourceType::topic, "t"},
                              principal,
                              host,
                              rights::Operation::read,
                              rights::Permission::deny};
        EXPECT_EQ(update(8), ErrorCode::none);
        cluster.replay({metadata::acl_record(acl)});
        EXPECT_EQ(update(7, 2), ErrorCode::invalid_update_version);
        cluster.replay({metadata::acl_record(acl, true)});
        EXPECT_EQ(update(7, 2), ErrorCode::none) << why;
    }
}

TEST_F(Features, AnOfflineReplicaKeepsLevelSeven) {
    EXPECT_EQ(update(7), ErrorCode::none);
    cluster.replay(
        {metadata::topic_record("t", kTopic),
         metadata::partition_record(kTopic, {.replicas = {k0}, .offline_replicas = {k0}})});
    EXPECT_EQ(update(6, 2), ErrorCode::invalid_update_version);
    cluster.replay({metadata::partition_record(kTopic, {.replicas = {k0}})});
    EXPECT_EQ(update(6, 2), ErrorCode::none) << why;
}

TEST_F(Features, AllOrNone) {
    kafka::UpdateFeaturesRequest request;
    request.feature_updates.push_back({.feature = "metadata.version", .max_version_level = 2});
    request.feature_updates.push_back({.feature = "metadata.version", .max_version_level = 2});
    auto d = update_features(cluster.state(), members, request);
    EXPECT_EQ(d.response.error_code, ErrorCode::invalid_request);
    EXPECT_TRUE(d.records.empty());
}

}  // namespace
}  // namespace controller

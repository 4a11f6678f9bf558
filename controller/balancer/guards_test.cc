#include "controller/balancer/guards.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/broker_options.h"
#include "common/metadata/broker_flags.h"
#include "controller/balancer/testing.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/features.h"
#include "controller/decisions/rebalance.h"

namespace balancer {
namespace {

using base::BrokerId;
using kafka::ErrorCode;
using testing::HasSubstr;

class GuardsTest : public testing::Test {
  protected:
    GuardsTest() {
        for (int id = 0; id < 5; ++id) cluster.start(id);
    }

    /// Sets the option if the guards allow it; otherwise returns their reason.
    std::string set(const char* option, const std::vector<int>& brokers) {
        controller::Records records;
        for (const int id : brokers)
            records.push_back(metadata::broker_config_record(BrokerId{id}, option, "true"));
        if (const auto error = check_broker_flags(cluster.state(), records, voters, loads))
            return error->message;
        cluster.replay(std::move(records));
        return "";
    }

    TestCluster cluster{0};
    Voters voters{{BrokerId{0}, true}};
    Loads loads;
};

TEST_F(GuardsTest, EnoughBrokersMustStay) {
    cluster.create("t", 5, 3);
    EXPECT_THAT(set(config::broker_leaving, {2, 3, 4}),
                HasSubstr("has 3 replicas, but only 2 brokers"));
    EXPECT_EQ(set(config::broker_leaving, {3, 4}), "");
    EXPECT_THAT(set(config::broker_leaving, {2}), HasSubstr("broker 2 can't leave"));
}

TEST_F(GuardsTest, EnoughRacksMustStay) {
    cluster.start(4, "other");
    cluster.create("t", 5, 3);
    EXPECT_THAT(set(config::broker_leaving, {4}), HasSubstr("is in 2 racks, but only 1"));
}

TEST_F(GuardsTest, TheOthersMustHaveRoom) {
    cluster.create("t", 5, 1);
    const auto topic = cluster.image()->topic("t");
    for (const auto& p : topic->partitions)
        loads[p->leader] = std::make_shared<const kafka::ReportLoadRequest>(
            kafka::ReportLoadRequest{.disk_total_bytes = 1000 << 20,
                                     .disk_free_bytes = 100 << 20,
                                     .partitions = {{topic->id, p->index, 900 << 20, 0, 0}}});
    EXPECT_THAT(set(config::broker_leaving, {4}), HasSubstr("900 MiB would move"));
}

TEST_F(GuardsTest, AVoterCannotLeave) {
    EXPECT_THAT(set(config::broker_leaving, {0}), HasSubstr("moldau controller remove 0"));
}

TEST_F(GuardsTest, TheFlagsNeedTheirMetadataVersion) {
    cluster.replay(
        {metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithAudit)});
    EXPECT_THAT(set(config::broker_leaving, {4}), HasSubstr("metadata.version"));
}

TEST_F(GuardsTest, ASecondStopWaitsUntilTheFirstIsCalledOff) {
    cluster.create("t", 20, 3);
    cluster.configure(3, config::kDrained, "true");
    EXPECT_EQ(set(config::broker_stop_approved, {3}), "");
    EXPECT_THAT(set(config::broker_stop_approved, {4}), HasSubstr("counting brokers 3"));
    controller::Records undrain{
        metadata::broker_config_record(BrokerId{3}, config::kDrained, std::nullopt)};
    controller::follow_drains(cluster.state(), undrain);
    cluster.replay(std::move(undrain));
    EXPECT_EQ(set(config::broker_stop_approved, {4}), "");
}

TEST_F(GuardsTest, BrokersThatShareNothingStopTogetherUnlessTheyAreTheQuorum) {
    voters = {{BrokerId{0}, true}, {BrokerId{1}, true}, {BrokerId{2}, true}};
    EXPECT_EQ(set(config::broker_stop_approved, {2, 3, 4}), "");
    EXPECT_THAT(set(config::broker_stop_approved, {1}), HasSubstr("only 1 of 3 voters"));
}

TEST_F(GuardsTest, ADedicatedControllerCountsOnlyWhileItIsConnected) {
    voters = {{BrokerId{1}, true}, {BrokerId{100}, false}, {BrokerId{101}, true}};
    EXPECT_THAT(set(config::broker_stop_approved, {1}), HasSubstr("only 1 of 3 voters"));
}

TEST_F(GuardsTest, TheTargetOfAMoveCountsBeforeItIsInSync) {
    cluster.create("t", 1, 3);
    const auto replicas = cluster.image()->topic("t")->partition(0)->replicas;
    const int target =
        controller::without(controller::broker_ids({0, 1, 2, 3, 4}), replicas).front().value;
    ASSERT_EQ(cluster.reassign("t", 0, {{target, replicas[1].value, replicas[2].value}}),
              ErrorCode::none);
    EXPECT_EQ(set(config::broker_stop_approved, {replicas[1].value}), "");
    EXPECT_THAT(set(config::broker_stop_approved, {target}), HasSubstr("t-0 would have 1 in-sync"));
}

TEST_F(GuardsTest, ReplacingABrokersConfigsKeepsItLeaving) {
    ASSERT_EQ(set(config::broker_leaving, {4}), "");
    kafka::AlterConfigsRequest request;
    request.resources.push_back({4, "4", {{"log.cleaner.backoff.ms", "1"}}});
    cluster.commit(controller::alter_configs(cluster.state(), request));
    EXPECT_EQ(cluster.image()->broker_configs(BrokerId{4}).size(), 2U);
}

TEST_F(GuardsTest, ALeavingBrokerBlocksADowngrade) {
    ASSERT_EQ(set(config::broker_leaving, {4}), "");
    kafka::UpdateFeaturesRequest request;
    request.feature_updates.push_back({.feature = metadata::kMetadataVersion,
                                       .max_version_level = metadata::kLevelWithAudit,
                                       .upgrade_type = 2});
    EXPECT_THAT(controller::update_features(cluster.state(), {}, request)
                    .response.error_message.value_or(""),
                HasSubstr("broker 4 is cordoned or leaving"));
}

TEST_F(GuardsTest, ARestartEndsAnApprovalButNoCordon) {
    cluster.configure(3, config::cordoned_log_dirs, config::all_log_dirs);
    ASSERT_EQ(set(config::broker_leaving, {4}), "");
    cluster.replay(controller::set_cordoned(cluster.state(), BrokerId{2}, true));
    ASSERT_EQ(set(config::broker_stop_approved, {4}), "");
    for (const int id : {2, 3, 4}) cluster.start(id);
    EXPECT_FALSE(metadata::stop_approved(*cluster.image(), BrokerId{4}));
    EXPECT_EQ(cluster.create("wide", 1, 3), ErrorCode::invalid_replication_factor);
    ASSERT_EQ(cluster.create("t", 1, 2), ErrorCode::none);
    EXPECT_THAT(cluster.image()->topic("t")->partition(0)->replicas,
                testing::UnorderedElementsAre(BrokerId{0}, BrokerId{1}));
    EXPECT_EQ(cluster.reassign("t", 0, {{0, 3}}), ErrorCode::invalid_replica_assignment);
}

TEST_F(GuardsTest, ABrokerThatJoinsUnderAnUnregisteredIdIsNotLeaving) {
    ASSERT_EQ(set(config::broker_leaving, {4}), "");
    cluster.commit(*controller::unregister_broker(cluster.state(), BrokerId{4}));
    cluster.start(4);
    EXPECT_FALSE(metadata::cordoned(*cluster.image(), BrokerId{4}));
}

TEST_F(GuardsTest, EmptyingACordonedBrokerByHandPinsNothing) {
    cluster.create("t", 1, 1);
    const auto row = [&] { return *cluster.image()->topic("t")->partition(0); };
    const int from = row().leader.value;
    cluster.configure(from, config::cordoned_log_dirs, config::all_log_dirs);
    ASSERT_EQ(cluster.reassign("t", 0, {{(from + 1) % 5}}), ErrorCode::none);
    EXPECT_FALSE(row().pinned);
}

TEST_F(GuardsTest, ACordonedBrokerKeepsItsReplicaThroughAReassignment) {
    cluster.create("t", 1, 1);
    const int kept = cluster.image()->topic("t")->partition(0)->leader.value;
    const int cordoned = (kept + 1) % 5, other = (kept + 2) % 5;
    for (const int id : {kept, cordoned})
        cluster.configure(id, config::cordoned_log_dirs, config::all_log_dirs);
    EXPECT_EQ(cluster.reassign("t", 0, {{kept, cordoned}}), ErrorCode::invalid_replica_assignment);
    EXPECT_EQ(cluster.reassign("t", 0, {{kept, other}}), ErrorCode::none);
}

}  // namespace
}  // namespace balancer

#include "controller/decisions/log_reports.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/partitions.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

using ReportKind = kafka::ReportLogsRequest::Kind;

class LogReportsTest : public testing::Test {
  protected:
    LogReportsTest() {
        cluster.replay({metadata::feature_record(metadata::kMetadataVersion, 7),
                        metadata::topic_record("t", kTopic)});
        place({k0, k1, k2});
    }
    void place(const BrokerIds& replicas) {
        cluster.replay({metadata::partition_record(
            kTopic, {.replicas = replicas, .isr = replicas, .leader = replicas.back()})});
    }
    const metadata::Partition& row() const { return *cluster.image()->partition({kTopic, 0}); }
    int64_t epoch_of(base::BrokerId id) const { return cluster.image()->broker(id)->epoch; }
    /// Registers the broker as after a crash. It is still fenced.
    void register_again(base::BrokerId id) {
        metadata::Broker broker{.id = id, .incarnation = cluster.next_id()};
        broker.features = metadata::supported_features();
        cluster.commit(*register_broker(cluster.state(), {broker},
                                        cluster.image()->position().index + 1, false));
    }
    void restart(base::BrokerId id) {
        register_again(id);
        cluster.commit(*beat(cluster.state(), id, epoch_of(id)));
    }
    void fence(base::BrokerId id) {
        cluster.commit(*fence_broker(cluster.state(), id, epoch_of(id)));
    }
    kafka::ReportLogsRequest request(base::BrokerId id, base::Offset end,
                                     ReportKind kind = ReportKind::contents) const {
        return {.broker_id = id.value,
                .broker_epoch = epoch_of(id),
                .partitions = {{.topic_id = kTopic,
                                .leader_epoch = row().leader_epoch,
                                .kind = kind,
                                .end_offset = end,
                                .epochs = {{0, end}}}}};
    }
    kafka::ErrorCode send(const kafka::ReportLogsRequest& r) {
        return cluster.commit(report_logs(cluster.state(), r)).error_code;
    }
    kafka::ErrorCode force() {
        kafka::ElectLeadersRequest elect;
        elect.election_type = 1;
        elect.topic_partitions->push_back({"t", {0}});
        const auto response = cluster.commit(elect_leaders(cluster.state(), elect));
        return response.replica_election_results.at(0).partition_result.at(0).error_code;
    }

    TestCluster cluster{3};
};

TEST_F(LogReportsTest, TwoNodesThatReturnElectTheLongerLog) {
    restart(k0);
    restart(k1);
    fence(k2);
    send(request(k1, 6));
    EXPECT_EQ(row().leader, metadata::kNoBroker);
    EXPECT_EQ(metadata::awaited_replicas(row()), BrokerIds{k2});
    const auto before = row();
    EXPECT_EQ(*through_a_snapshot(*cluster.image())->partition({kTopic, 0}), before);

    send(request(k0, 106));
    EXPECT_EQ(row().leader, k0);
    EXPECT_EQ(row().elr, BrokerIds{k2});
    EXPECT_EQ(row().last_known_elr, BrokerIds{k1});
    EXPECT_EQ(row().last_recovery.epoch, row().leader_epoch);
    EXPECT_TRUE(row().log_reports.empty());
    EXPECT_FALSE(metadata::is_unclean_election(before, row()));
    EXPECT_EQ(*through_a_snapshot(*cluster.image())->partition({kTopic, 0}), row());
}

TEST_F(LogReportsTest, ABrokerThatOpensItsLogsIsWaitedForUntilItsSessionEnds) {
    restart(k0);
    restart(k1);
    register_again(k2);
    EXPECT_TRUE(through_a_snapshot(*cluster.image())->broker(k2)->starting);
    send(request(k0, 6));
    send(request(k1, 6));
    EXPECT_EQ(row().leader, metadata::kNoBroker);
    EXPECT_EQ(force(), kafka::ErrorCode::leader_not_available);
    fence(k2);
    EXPECT_EQ(row().leader, k1);
}

TEST_F(LogReportsTest, AReportExpiresWithItsBrokerEpochOrLeaderEpoch) {
    restart(k0);
    restart(k1);
    const auto early = request(k1, 100);
    fence(k2);
    send(early);
    EXPECT_TRUE(row().log_reports.empty());
    const auto in_time = request(k1, 100);
    send(in_time);
    restart(k1);
    EXPECT_TRUE(row().log_reports.empty());
    EXPECT_EQ(send(in_time), kafka::ErrorCode::stale_broker_epoch);
}

TEST_F(LogReportsTest, AnOfflineReplicaNeitherLeadsNorJoins) {
    send(request(k2, 0, ReportKind::offline));
    EXPECT_EQ(row().leader, k0);
    EXPECT_EQ(row().isr, (BrokerIds{k0, k1}));
    const auto join = [&] {
        kafka::AlterPartitionRequest alter{.broker_id = 0, .broker_epoch = 1};
        alter.topics.push_back({kTopic,
                                {{.leader_epoch = row().leader_epoch,
                                  .new_isr = {0, 1, 2},
                                  .partition_epoch = row().partition_epoch}}});
        return cluster.commit(alter_partitions(cluster.state(), alter))
            .topics.at(0)
            .partitions.at(0)
            .error_code;
    };
    EXPECT_EQ(join(), kafka::ErrorCode::ineligible_replica);
    send(request(k2, 0));
    EXPECT_EQ(join(), kafka::ErrorCode::none);
}

TEST_F(LogReportsTest, ASoleReplicaLeadsAgainWhenItsLogOpens) {
    place({k1});
    send(request(k1, 0, ReportKind::offline));
    EXPECT_EQ(row().leader, metadata::kNoBroker);
    restart(k1);
    EXPECT_EQ(force(), kafka::ErrorCode::eligible_leaders_not_available);
    send(request(k1, 10));
    EXPECT_EQ(row().leader, k1);
    EXPECT_EQ(row().last_recovery.epoch, -1);
}

TEST_F(LogReportsTest, ACorruptSegmentIsRecordedUntilItIsRepaired) {
    auto corrupt = request(k2, 10);
    corrupt.partitions[0].corrupt = true;
    send(corrupt);
    EXPECT_EQ(row().leader, k2);
    EXPECT_EQ(metadata::count_partitions(*through_a_snapshot(*cluster.image()), {}).corrupt, 1);
    send(request(k2, 10));
    EXPECT_TRUE(row().corrupt_replicas.empty());
}

TEST_F(LogReportsTest, AnIncompleteLogLeavesTheElr) {
    fence(k0);
    fence(k1);
    ASSERT_EQ(row().elr, BrokerIds{k1});
    send(request(k1, 0, ReportKind::incomplete));
    EXPECT_TRUE(row().elr.empty());
    EXPECT_EQ(row().last_known_elr, BrokerIds{k1});
}

TEST_F(LogReportsTest, EnablingUncleanElectionsElectsImmediately) {
    restart(k0);
    fence(k1);
    fence(k2);
    send(request(k0, 6));
    Records records{metadata::topic_config_record("t", "unclean.leader.election.enable", "true")};
    review_partitions(cluster.state(), records);
    cluster.replay(records);
    EXPECT_EQ(row().leader, k0);
    EXPECT_TRUE(row().recovering);
    EXPECT_TRUE(row().elr.empty());
}

TEST_F(LogReportsTest, ALevelSevenPartitionRecordRoundTrips) {
    const std::string stored = absl::HexStringToBytes(
        "2a4a0a120901000000000000001101000000000000001a030001022a010232010148ffffffffffff"
        "ffffff0150056a1c0a0100121008011003186422040804106428013001180220012a0101");
    v1::Record record;
    ASSERT_TRUE(record.ParseFromString(stored));
    cluster.replay({record});
    EXPECT_EQ(row().offline_replicas, BrokerIds{k0});
    EXPECT_EQ(row().corrupt_replicas, BrokerIds{k1});
    EXPECT_EQ(row().log_reports.at(0),
              (metadata::LogReport{.broker = k1, .start = 3, .end = 100, .epochs = {{4, 100}}}));
    EXPECT_EQ(row().last_recovery, (metadata::Partition::Recovery{2, true}));
    EXPECT_EQ(metadata::partition_record(kTopic, row()).SerializeAsString(), stored);
}

TEST_F(LogReportsTest, IsRefusedIfMalformedOrBelowItsLevel) {
    EXPECT_EQ(send(request(k0, -1)), kafka::ErrorCode::invalid_request);
    cluster.replay({metadata::feature_record(metadata::kMetadataVersion, 6)});
    EXPECT_EQ(send(request(k2, 0, ReportKind::offline)), kafka::ErrorCode::unsupported_version);
    EXPECT_EQ(row().leader, k2);
}

}  // namespace
}  // namespace controller

#include "controller/decisions/recovery.h"

#include <gtest/gtest.h>

#include "common/metadata/features.h"
#include "controller/decisions/log_election.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

/// According to the survivor, brokers 0 and 1 were in sync, and broker 2 was not.
class RecoveryTest : public testing::Test {
  protected:
    RecoveryTest() {
        cluster.replay(
            {metadata::topic_record("t", kTopic),
             metadata::partition_record(
                 kTopic,
                 {.replicas = {k0, k1, k2}, .isr = {k0, k1}, .leader = k0, .leader_epoch = 4}),
             metadata::producer_ids_record(3000, k0, 1)});
        image = through_a_snapshot(**recovered_image(cluster.image(), 1));
        p = *image->partition({kTopic, 0});
    }
    void report(base::BrokerId broker, base::Offset end, base::LeaderEpoch epoch = 4) {
        p.log_reports.push_back({.broker = broker, .end = end});
        if (end > 0) p.log_reports.back().epochs = {{epoch, end}};
    }
    base::BrokerId elect(const LogElectionRules& rules = {}) const {
        const auto election = elect_by_logs(p, rules).value_or(LogElection{});
        EXPECT_FALSE(election.safe);
        return election.leader;
    }

    TestCluster cluster{3};
    metadata::ImagePtr image;
    metadata::Partition p;
};

TEST_F(RecoveryTest, SkipsWhatLostEntriesMayHaveIssued) {
    EXPECT_EQ(p.leader_epoch, 4 + kRecoveryEpochGap);
    EXPECT_EQ(p.partition_epoch, kRecoveryEpochGap);
    EXPECT_EQ(image->next_producer_id(), 3000 + kRecoveryIdGap);
    EXPECT_EQ(image->position(),
              (metadata::LogPosition{2 + kRecoveryIdGap, 1 + kRecoveryEpochGap}));
    const auto second = *recovered_image(cluster.image(), 2);
    EXPECT_EQ(second->partition({kTopic, 0})->leader_epoch, p.leader_epoch + kRecoveryEpochGap);
    EXPECT_FALSE(recovered_image(cluster.image(), 3000).ok()) << "epochs would overflow";
}

TEST_F(RecoveryTest, FencesAllBrokersAndElectsByLogs) {
    for (const auto id : p.replicas) EXPECT_FALSE(image->active(id));
    EXPECT_TRUE(metadata::log_reports_served(*image));
    EXPECT_TRUE(awaits_recovery_election(p));
}

TEST_F(RecoveryTest, WaitsForAReplicaThatLostMetadataMayHaveMadeTheLeader) {
    report(k0, 100);
    report(k1, 100);
    EXPECT_EQ(elect(), metadata::kNoBroker);
    EXPECT_EQ(elect({.forced = true, .pending = {k2}}), metadata::kNoBroker);
    EXPECT_EQ(elect({.forced = true}), k0);
    report(k2, 99, 5);
    EXPECT_EQ(elect(), k2);
}

TEST_F(RecoveryTest, BlankReplicasDoNotWinEvenByForce) {
    p.last_known_elr = {k1};
    report(k0, 0);
    report(k2, 0);
    EXPECT_EQ(elect({.forced = true}), metadata::kNoBroker);
    report(k1, 100);
    EXPECT_EQ(elect(), k1);
}

TEST_F(RecoveryTest, AReplicaThatWasBehindNeedsAnOperator) {
    p.last_known_elr.clear();
    report(k0, 0);
    report(k1, 0);
    report(k2, 50);
    EXPECT_EQ(elect(), metadata::kNoBroker);
    EXPECT_EQ(elect({.forced = true}), k2);
}

}  // namespace
}  // namespace controller

#include "controller/decisions/log_election.h"

#include <gtest/gtest.h>

#include "controller/decisions/testing.h"

namespace controller {
namespace {

using metadata::LogReport;

/// Three replicas without a leader, of which 1 and 2 held every committed record.
class LogElectionTest : public testing::Test {
  protected:
    LogElectionTest() {
        p.replicas = {k0, k1, k2};
        p.last_known_elr = {k1};
        p.elr = {k2};
    }
    LogReport& report(base::BrokerId broker, base::Offset end, base::LeaderEpoch epoch = 4) {
        return p.log_reports.emplace_back(
            LogReport{.broker = broker, .end = end, .epochs = {{epoch, end}}});
    }
    std::optional<LogElection> elect() const { return elect_by_logs(p, rules); }
    static LogElection safe(base::BrokerId id) { return {id, true}; }
    static LogElection unclean(base::BrokerId id) { return {id, false}; }

    metadata::Partition p;
    LogElectionRules rules;
};

TEST_F(LogElectionTest, OneReportIsNotEnough) {
    EXPECT_EQ(elect(), std::nullopt);
    report(k1, 100);
    EXPECT_EQ(elect(), std::nullopt);
}

TEST_F(LogElectionTest, TwoWitnessesElectTheLongerLogImmediately) {
    report(k1, 6);
    report(k2, 100);
    rules.pending = {k0};
    EXPECT_EQ(elect(), safe(k2));
}

TEST_F(LogElectionTest, AMajorityWithOneIntactWitnessIsEnough) {
    report(k0, 40);
    report(k1, 100);
    EXPECT_EQ(elect(), safe(k1));
    rules.pending = {k2};
    EXPECT_EQ(elect(), std::nullopt) << "a replica that runs is heard first";
}

TEST_F(LogElectionTest, OneOfTwoReplicasIsElectedAloneOnlyIfTheOtherIsOffline) {
    p.replicas = {k1, k2};
    report(k1, 100);
    EXPECT_EQ(elect(), std::nullopt);
    p.offline_replicas = {k2};
    EXPECT_EQ(elect(), safe(k1));
}

TEST_F(LogElectionTest, ALogThatExtendsTheWitnessWins) {
    report(k1, 6);
    report(k0, 120, 5).epochs.push_back({4, 100});
    EXPECT_EQ(elect(), safe(k0));
}

TEST_F(LogElectionTest, AHigherEpochThatDivergesNeedsASecondWitness) {
    report(k1, 100);
    report(k0, 120, 5).epochs.push_back({4, 90});
    EXPECT_EQ(elect(), std::nullopt);
    report(k2, 100);
    EXPECT_EQ(elect(), safe(k1));
}

TEST_F(LogElectionTest, ALogWithDeletedRecordsDoesNotWin) {
    report(k0, 120);
    report(k1, 100).start = 50;
    report(k2, 100).start = 50;
    EXPECT_EQ(elect(), safe(k1));
}

TEST_F(LogElectionTest, RetentionOnOneReplicaDoesNotHoldUpAMajority) {
    report(k0, 120);
    report(k1, 100).start = 50;
    EXPECT_EQ(elect(), safe(k0));
    p.log_reports.back() = {.broker = k1, .start = 120, .end = 120};
    EXPECT_EQ(elect(), safe(k1));
}

TEST_F(LogElectionTest, ALogWithoutRecordsWinsOverOneThatEndsBelowItsStart) {
    report(k1, 90);
    p.log_reports.push_back({.broker = k2, .start = 100, .end = 100});
    EXPECT_EQ(elect(), safe(k2));
}

TEST_F(LogElectionTest, ADamagedWitnessProvesNothing) {
    report(k0, 40);
    report(k1, 100).intact = false;
    EXPECT_EQ(elect(), std::nullopt);
    report(k2, 100);
    EXPECT_EQ(elect(), safe(k2)) << "of equal logs the intact one";
    p.log_reports.back().intact = false;
    EXPECT_EQ(elect(), unclean(k1));
}

TEST_F(LogElectionTest, ACorruptEpochDoesNotWin) {
    report(k1, 7, 5).intact = false;
    report(k2, 100);
    EXPECT_EQ(elect(), safe(k2));
}

TEST_F(LogElectionTest, WriteCachingWaitsForEveryWitnessAndIsUnclean) {
    report(k0, 40).durable = false;
    report(k1, 100).durable = false;
    EXPECT_EQ(elect(), std::nullopt);
    p.log_reports.erase(p.log_reports.begin());
    report(k2, 110).durable = false;
    EXPECT_EQ(elect(), unclean(k2));
}

TEST_F(LogElectionTest, TheOnlyReplicaThatWasInSyncIsWaitedFor) {
    p.last_known_elr.clear();
    report(k0, 100);
    report(k1, 100);
    EXPECT_EQ(elect(), std::nullopt);
    p.log_reports.clear();
    report(k2, 100);
    EXPECT_EQ(elect(), safe(k2));
}

TEST_F(LogElectionTest, AForcedElectionTakesTheLongestLog) {
    p.last_known_elr.clear();
    rules.forced = true;
    report(k0, 200, 3);
    rules.pending = {k1};
    EXPECT_EQ(elect(), std::nullopt);
    rules.pending.clear();
    report(k1, 132);
    EXPECT_EQ(elect(), unclean(k1));
}

TEST_F(LogElectionTest, LostDisksNeedAnOperator) {
    p.last_known_elr = p.elr = {};
    for (const auto id : p.replicas) report(id, id == k0 ? 40 : 0);
    EXPECT_EQ(elect(), std::nullopt);
    rules.forced = true;
    EXPECT_EQ(elect(), unclean(k0));
}

}  // namespace
}  // namespace controller

#include "cli/lab/run/results.h"

#include <gtest/gtest.h>

namespace lab {
namespace {

constexpr int64_t second_ns = 1'000'000'000;
constexpr int64_t began_ns = 100 * second_ns;

/// A leader dies at 10 s, another leads at 12 s, and the first is in sync again at 25 s.
class ResultsTest : public testing::Test {
  protected:
    ResultsTest() {
        const std::vector<int32_t> all{0, 1, 2};
        observations_.topic = "t";
        observations_.began_ns = began_ns;
        observations_.leaders = {{{began_ns - second_ns, {0, 4, all, all}},
                                  {began_ns + 12 * second_ns, {1, 5, all, {1, 2}}},
                                  {began_ns + 25 * second_ns, {1, 5, all, all}}}};
        for (int i = 0; i < 30; ++i) {
            load::LatencyCounter counter;
            counter.add((i == 12 ? 2000 : 10) * (second_ns / 1000));
            observations_.slices.push_back({static_cast<double>(i), i + 1.0, counter.take(), 0});
        }
        run_.seconds = 30;
        using Kind = Step::Kind;
        run_.steps = {
            {.kind = Kind::load, .text = "load 10s", .from = 0, .until = 10},
            {.kind = Kind::fault, .text = "kill it", .from = 10, .until = 10, .healed = 20}};
        report_.partitions.push_back(
            {.name = "t/0", .sent = 9, .gaps = {{began_ns + 10 * second_ns, 2 * second_ns}}});
    }

    Observations observations_;
    Report report_;
    lab::Run run_;
};

TEST_F(ResultsTest, ReportsTheImpactOfAFault) {
    fill_results(report_, observations_, run_);
    ASSERT_EQ(run_.faults.size(), 1);
    const FaultImpact& fault = run_.faults[0];
    EXPECT_EQ(fault.fault, "kill it");
    EXPECT_EQ(fault.before.acknowledged, 10);
    EXPECT_NEAR(fault.before.p99_ms, 10, 1);
    EXPECT_NEAR(fault.during.max_ms, 2000, 200);
    EXPECT_EQ(fault.after.acknowledged, 10);
    EXPECT_DOUBLE_EQ(fault.longest_outage_seconds, 2);
    EXPECT_DOUBLE_EQ(fault.recovered_seconds, 5);
}

TEST_F(ResultsTest, RecoveryIncludesTheStartThoughTheMetadataWasStale) {
    observations_.leaders[0].resize(1);
    run_.steps[1].back = 27;
    fill_results(report_, observations_, run_);
    EXPECT_DOUBLE_EQ(run_.faults.at(0).recovered_seconds, 7);
    EXPECT_DOUBLE_EQ(run_.faults.at(0).start_seconds, 7);
}

TEST_F(ResultsTest, TheInitialLeaderLeadsFromTimeZero) {
    fill_results(report_, observations_, run_);
    ASSERT_EQ(run_.partitions.size(), 1);
    const PartitionRun& partition = run_.partitions[0];
    EXPECT_EQ(partition.name, "lab-0");
    ASSERT_EQ(partition.leaderships.size(), 3);
    EXPECT_EQ(partition.leaderships[0].at, 0);
    EXPECT_EQ(partition.leaderships[0].leader, 0);
    EXPECT_EQ(partition.leaderships[1].at, 12);
    ASSERT_EQ(partition.outages.size(), 1);
    EXPECT_DOUBLE_EQ(partition.outages[0].from, 10);
}

TEST_F(ResultsTest, NamesTheLibraryOfEachKindOfClient) {
    observations_.libraries = {{"producer", "Moldau's C++ client"}, {"watcher", "librdkafka"}};
    report_.clients = {{"producer", {began_ns + 10 * second_ns, 2 * second_ns}, "a commit", 3},
                       {.kind = "watcher"}};
    fill_results(report_, observations_, run_);
    ASSERT_EQ(run_.clients.size(), 2);
    EXPECT_EQ(run_.clients[0].library, "Moldau's C++ client");
    EXPECT_DOUBLE_EQ(run_.clients[0].at, 10);
    EXPECT_DOUBLE_EQ(run_.clients[0].longest_wait_seconds, 2);
    EXPECT_EQ(run_.clients[0].errors, 3);
    EXPECT_EQ(run_.clients[1].library, "librdkafka");
    EXPECT_EQ(run_.clients[1].at, -1);
}

TEST_F(ResultsTest, LossesAreUnknownAfterAnIncompleteRead) {
    report_.findings.add({.anomaly = Anomaly::undrained});
    fill_results(report_, observations_, run_);
    EXPECT_EQ(run_.lost, -1);
}

TEST_F(ResultsTest, NamesTheRecordOfAnAnomaly) {
    report_.processes = {"producer-0"};
    report_.findings.add({.anomaly = Anomaly::lost,
                          .offset = 17,
                          .has_value = true,
                          .value = {0, 4},
                          .time_ns = began_ns + 3 * second_ns});
    fill_results(report_, observations_, run_);
    EXPECT_EQ(run_.lost, 1);
    EXPECT_EQ(run_.anomaly_count, 1);
    ASSERT_EQ(run_.anomalies.size(), 1);
    EXPECT_EQ(run_.anomalies[0].record, "value 4 of producer-0");
    EXPECT_EQ(run_.anomalies[0].partition, "lab-0");
    EXPECT_DOUBLE_EQ(run_.anomalies[0].at, 3);
}

}  // namespace
}  // namespace lab

#include "cli/lab/report/avoidable_outage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/lab/report/json.h"
#include "cli/lab/report/sections.h"

namespace lab {
namespace {

/// Three voters, and a partition on them that acknowledges nothing from 10 s to 20 s.
class AvoidableOutageTest : public testing::Test {
  protected:
    AvoidableOutageTest() {
        run_.voters = {0, 1, 2};
        run_.partitions.push_back({.name = "lab-0",
                                   .min_isr = 2,
                                   .replicas = {0, 1, 2},
                                   .outages = {{10, 10, Cause::fault}}});
    }
    double seconds() const { return avoidable_outage(run_).seconds; }

    lab::Run run_;
};

TEST_F(AvoidableOutageTest, OneFaultyBrokerOfThreeExcusesNothing) {
    run_.broker_faults = {{0, 10, 30}, {0, 12, 14}};
    const AvoidableOutage found = avoidable_outage(run_);
    EXPECT_EQ(found.seconds, 10);
    EXPECT_EQ(avoidable_total_text(found), "10.0 s");
    EXPECT_EQ(avoidable_detail_text(found), "longest 10.0 s: lab-0, after 10.0 s");
}

TEST_F(AvoidableOutageTest, OnlyTheTimeBetweenTheRoundsOfAFaultOnAllCounts) {
    for (const int32_t broker : run_.voters) {
        run_.broker_faults.push_back({broker, 9, 13});
        run_.broker_faults.push_back({broker, 14, 18});
    }
    const AvoidableOutage found = avoidable_outage(run_);
    EXPECT_EQ(found.seconds, 3);
    EXPECT_EQ(found.longest_seconds, 2);
    EXPECT_EQ(found.longest_from, 18);
}

TEST_F(AvoidableOutageTest, NeedsAMajorityOfTheVoters) {
    run_.partitions[0].replicas = {3, 4, 5};
    run_.broker_faults = {{0, 0, -1}, {1, 14, -1}};
    EXPECT_EQ(seconds(), 4);
    run_.voters = {0, 1};
    EXPECT_EQ(seconds(), 0) << "half is no majority";
    EXPECT_EQ(avoidable_total_text(avoidable_outage(run_)), "none");
}

TEST_F(AvoidableOutageTest, NeedsMinIsrOfTheReplicasOfThatTime) {
    run_.broker_faults = {{3, 0, -1}, {4, 0, -1}};
    run_.partitions[0].leaderships = {{.at = 0, .replicas = {2, 3, 4}},
                                      {.at = 17, .replicas = {0, 1, 2}}};
    EXPECT_EQ(seconds(), 3);
    run_.partitions[0].min_isr = 1;
    EXPECT_EQ(seconds(), 10);
}

TEST_F(AvoidableOutageTest, SimultaneousOutagesCountOnce) {
    run_.partitions.push_back(run_.partitions[0]);
    run_.partitions[1].outages = {
        {11, 1, Cause::fault}, {18, 4, Cause::fault}, {30, 1, Cause::unknown}};
    EXPECT_EQ(seconds(), 13);
}

TEST_F(AvoidableOutageTest, PausesDoNotCount) {
    run_.partitions[0].outages = {{0, 1, Cause::start_up}, {5, 1, Cause::machine}};
    EXPECT_EQ(seconds(), 0);
}

TEST_F(AvoidableOutageTest, IsUnknownWithoutVotersOrReplicas) {
    lab::Run external = run_;
    external.voters.clear();
    external.avoidable_outage = avoidable_outage(external);
    EXPECT_EQ(external.avoidable_outage.seconds, -1);
    EXPECT_THAT(verdict_section(external).markup,
                testing::HasSubstr("Avoidable outage</dt><dd><strong class=\"\">unknown<"));
    run_.partitions[0].replicas.clear();
    EXPECT_EQ(seconds(), -1);
}

TEST_F(AvoidableOutageTest, IsStoredInTheReportAndUnknownInAnOlderOne) {
    run_.broker_faults = {{0, 10, 30}};
    run_.avoidable_outage = avoidable_outage(run_);
    const auto read = read_run(run_json(run_));
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(read->avoidable_outage.seconds, 10);
    EXPECT_EQ(read->broker_faults, run_.broker_faults);
    const auto older = read_run(R"({"verdict": "kept", "partitions": []})");
    ASSERT_TRUE(older.ok());
    EXPECT_EQ(avoidable_total_text(older->avoidable_outage), "unknown");
}

}  // namespace
}  // namespace lab

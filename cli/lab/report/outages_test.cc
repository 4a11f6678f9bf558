#include "cli/lab/report/outages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/lab/report/summary.h"
#include "cli/lab/report/verdict.h"

namespace lab {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// The leader dies at 10 s, is started at 20 s, is in sync at 25 s and leads again at 28 s.
class OutagesTest : public testing::Test {
  protected:
    OutagesTest() {
        const std::vector<int32_t> all{0, 1, 2};
        run_.seconds = 40;
        run_.cluster = "3 local brokers";
        run_.setup = {.acks = "all", .rate = 600, .client = "librdkafka"};
        run_.machine = {.cores = 2, .cpu_busy = 0.97};
        run_.steps = {{.kind = Step::Kind::fault, .text = "kill it", .from = 10, .healed = 20}};
        run_.partitions = {
            {.name = "lab-0",
             .acknowledged = 100,
             .min_isr = 2,
             .replicas = all,
             .leaderships = {
                 {0, 0, 1, all}, {10.2, 1, 2, {1, 2}}, {25, 1, 2, all}, {28, 0, 3, all}}}};
    }
    /// Adds an outage, and returns its cause.
    Cause cause(double from, double seconds) {
        run_.partitions[0].outages.push_back({from, seconds});
        attribute_outages(run_);
        return run_.partitions[0].outages.back().cause;
    }

    lab::Run run_;
};

TEST_F(OutagesTest, AShortFailoverOnABusyMachineIsCausedByTheFault) {
    run_.machine.saturated = run_.machine.frozen = {{0, 40}};
    EXPECT_EQ(cause(10, 0.06), Cause::fault);
}

TEST_F(OutagesTest, TheWaitForADeadFollowerIsCausedByTheFault) {
    run_.machine.saturated = {{0, 40}};
    run_.partitions[0].leaderships[0].leader = 1;
    EXPECT_EQ(cause(10, 0.06), Cause::fault);
}

TEST_F(OutagesTest, PausesWithinTheBaselineAreJitter) {
    EXPECT_EQ(cause(1, 0.15), Cause::jitter);
    EXPECT_EQ(cause(15, 0.3), Cause::jitter);
    EXPECT_EQ(cause(16, 0.6), Cause::fault);
}

TEST_F(OutagesTest, ASaturatedMachineExplainsPausesButNotALongOutageDuringAFault) {
    run_.machine.saturated = {{12, 40}};
    EXPECT_EQ(cause(15, 0.1), Cause::machine);
    EXPECT_EQ(cause(16, 3), Cause::fault);
    EXPECT_EQ(cause(30, 0.6), Cause::machine);
}

TEST_F(OutagesTest, AFrozenLabExplainsAnOutageOfItsLength) {
    run_.machine.frozen = {{15, 18}};
    EXPECT_EQ(cause(14.9, 3.2), Cause::machine);
    EXPECT_EQ(cause(17, 6), Cause::fault);
}

TEST_F(OutagesTest, TheReturnToThePreferredLeaderIsNamed) {
    EXPECT_EQ(cause(27.8, 0.1), Cause::leader_change);
}

TEST_F(OutagesTest, ALongOutageWithoutAFaultIsNotExplainedAway) {
    EXPECT_EQ(cause(30, 2), Cause::unknown);
    EXPECT_THAT(outages_text(run_, Cause::unknown), HasSubstr("1 outage of 2.00 s had no known"));
    run_.machine.saturated = {{0, 40}};
    EXPECT_EQ(cause(33, 5), Cause::unknown) << "the lab itself got to run all the while";
}

TEST_F(OutagesTest, TheStartUpIsNoOutageUnlessItOverlapsAFault) {
    run_.partitions[0].outages = {{0, 3, Cause::start_up}};
    EXPECT_EQ(cause(15, 0.6), Cause::fault) << "nor is it the baseline";
    EXPECT_EQ(longest_outage(run_).outage.seconds, 0.6);
    EXPECT_THAT(outages_text(run_, Cause::start_up), HasSubstr("1 pause of 3.00 s"));
    run_.partitions[0].outages[0].seconds = 11;
    attribute_outages(run_);
    EXPECT_EQ(longest_outage(run_).outage.seconds, 11);
}

TEST_F(OutagesTest, TheSummaryIsSelfContained) {
    run_.machine.saturated = {{0, 9}};
    for (const double from : {1, 2, 10}) cause(from, 0.2);
    run_.faults = {{.longest_outage_seconds = 0.2, .recovered_seconds = 5, .start_seconds = 4}};
    EXPECT_THAT(
        summary(run_),
        ElementsAre(
            "The lab ran for 40.0 s on 3 local brokers, with a topic of 1 partition, 3 "
            "replicas each and min.insync.replicas=2. Producers (librdkafka) sent 600 "
            "records a second with acks=all.",
            "After 10.0 s: “kill it”. 1 of 1 partition acknowledged nothing for up to "
            "0.20 s. All replicas were in sync 5.00 s after the heal began; the start took "
            "4.00 s of that.",
            HasSubstr("2 pauses of up to 0.20 s came while the lab's machine was overloaded: "
                      "its 2 cores were 97 % busy")));
}

TEST_F(OutagesTest, TheVerdictNamesTheSettingsThatAllowALoss) {
    EXPECT_TRUE(risky_settings(run_).empty());
    run_.setup.acks = "1";
    run_.setup.topic_configs = {{"write.caching", "true"},
                                {"unclean.leader.election.enable", "false"}};
    run_.verdict = Verdict::broken;
    run_.lost = 7;
    run_.risky_settings = risky_settings(run_);
    EXPECT_EQ(
        headline(run_),
        "7 of 100 acknowledged records were lost, which acks=1 and write.caching=true allow.");
}

}  // namespace
}  // namespace lab

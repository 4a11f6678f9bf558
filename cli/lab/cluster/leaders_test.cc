#include "cli/lab/cluster/leaders.h"

#include <gtest/gtest.h>

namespace lab {
namespace {

const std::vector<int32_t> three{0, 1, 2};

TEST(LeadersTest, TheNewestEpochWins) {
    const PartitionState old{.leader = 0, .epoch = 4, .replicas = three, .in_sync = three};
    const PartitionState now{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    EXPECT_EQ(newest_state({{0, &old}, {1, &now}, {2, &old}}), now);
}

TEST(LeadersTest, WithinAnEpochTheLeadersReportWins) {
    const PartitionState old{.leader = 1, .epoch = 5, .replicas = three, .in_sync = three};
    const PartitionState now{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    EXPECT_EQ(newest_state({{0, &old}, {1, &now}, {2, &old}}), now);
}

TEST(LeadersTest, WithoutResponsesThereIsNoLeader) {
    EXPECT_EQ(newest_state({}).leader, -1);
    EXPECT_FALSE(all_led({newest_state({})}));
}

TEST(LeadersTest, ABrokerIsOutOnceItIsInNoIsr) {
    const PartitionState first{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    const PartitionState second{.leader = 2, .epoch = 3, .replicas = three, .in_sync = three};
    EXPECT_TRUE(are_out({0}, {first}));
    EXPECT_FALSE(are_out({0}, {first, second}));
    // The last in-sync replica stays in the ISR when it dies.
    const PartitionState last{.leader = -1, .epoch = 6, .replicas = three, .in_sync = {0}};
    EXPECT_TRUE(are_out({0}, {last}));
}

TEST(LeadersTest, ACutShowsInOnePartition) {
    const PartitionState before{.leader = 1, .epoch = 5, .replicas = three, .in_sync = three};
    const PartitionState now{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    EXPECT_FALSE(has_lost_any({0, 1}, {before, before}, {before, before}));
    EXPECT_TRUE(has_lost_any({0, 1}, {before, before}, {before, now}));
}

TEST(LeadersTest, AQuickRestartIsDetected) {
    const PartitionState before{.leader = 0, .epoch = 5, .replicas = three, .in_sync = three};
    const PartitionState away{.leader = 1, .epoch = 6, .replicas = three, .in_sync = {1, 2}};
    const PartitionState back{.leader = 0, .epoch = 7, .replicas = three, .in_sync = three};
    EXPECT_FALSE(have_restarted({0}, {before, before}, {{}, {}})) << "nothing happened";
    EXPECT_FALSE(have_restarted({0}, {before, before}, {{away}, {}})) << "it is away";
    EXPECT_TRUE(have_restarted({0}, {before, before}, {{away, back}, {}}));
    EXPECT_TRUE(have_restarted({0}, {before}, {{back}})) << "nobody looked while it was away";
    const PartitionState reassigned{.leader = 0, .epoch = 6, .replicas = three, .in_sync = three};
    EXPECT_FALSE(have_restarted({0}, {before}, {{reassigned}})) << "it has led all the time";
    const PartitionState preferred{.leader = 1, .epoch = 6, .replicas = three, .in_sync = three};
    EXPECT_FALSE(have_restarted({2}, {before}, {{preferred}})) << "another one led it";
    EXPECT_FALSE(have_restarted({0}, {before, before}, {{away, back}, {away}}));
}

TEST(LeadersTest, CountsEachBrokersLeaderships) {
    const PartitionState one{.leader = 1, .epoch = 5, .replicas = three, .in_sync = three};
    const PartitionState none{.leader = -1, .epoch = 5, .replicas = three, .in_sync = {0}};
    EXPECT_EQ(leader_counts({one, one, none}), (std::map<int32_t, int>{{0, 0}, {1, 2}, {2, 0}}));
}

TEST(LeadersTest, AMajorityWithItsDataMustElectALeader) {
    const std::vector<PartitionState> leaderless{{.replicas = three}};
    const std::vector<PartitionState> led{{.leader = 1, .replicas = three}};
    LeaderlessTimer timer;
    for (const double now : {0, 100}) timer.observe(now, leaderless, {0}, three);
    for (const double now : {101, 130}) timer.observe(now, leaderless, {0, 1}, three);
    timer.observe(131, led, {0, 1}, three);
    timer.observe(140, leaderless, {0, 1}, three);
    EXPECT_EQ(timer.finding(), "");
    timer.observe(171, leaderless, {0, 1}, three);
    EXPECT_EQ(timer.finding(), "lab-0 for more than 30 s, while brokers 0, 1 ran");
}

TEST(LeadersTest, AMajorityOfBrokersIsNotAMajorityOfReplicas) {
    LeaderlessTimer timer;
    for (const double now : {0, 100})
        timer.observe(now, {{.replicas = three}}, {2, 3, 4}, {0, 1, 2, 3, 4});
    EXPECT_EQ(timer.finding(), "");
}

}  // namespace
}  // namespace lab

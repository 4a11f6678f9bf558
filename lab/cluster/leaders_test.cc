#include "lab/cluster/leaders.h"

#include <gtest/gtest.h>

namespace cli::trial {
namespace {

const std::vector<int32_t> three{0, 1, 2};

TEST(LeadersTest, TheNewestEpochIsRight) {
    const Told old{.leader = 0, .epoch = 4, .replicas = three, .in_sync = three};
    const Told now{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    EXPECT_EQ(newest_of({{0, &old}, {1, &now}, {2, &old}}), now);
}

TEST(LeadersTest, OfOneEpochTheLeaderKnowsFirst) {
    const Told old{.leader = 1, .epoch = 5, .replicas = three, .in_sync = three};
    const Told now{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    EXPECT_EQ(newest_of({{0, &old}, {1, &now}, {2, &old}}), now);
}

TEST(LeadersTest, WhereNobodyAnswersNobodyLeads) {
    EXPECT_EQ(newest_of({}).leader, -1);
    EXPECT_FALSE(all_led({newest_of({})}));
}

TEST(LeadersTest, ABrokerIsOutOnceItIsInSyncNowhere) {
    const Told first{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    const Told second{.leader = 2, .epoch = 3, .replicas = three, .in_sync = three};
    EXPECT_TRUE(are_out({0}, {first}));
    EXPECT_FALSE(are_out({0}, {first, second}));
    // The last in-sync replica stays in the ISR when it dies.
    const Told last{.leader = -1, .epoch = 6, .replicas = three, .in_sync = {0}};
    EXPECT_TRUE(are_out({0}, {last}));
}

TEST(LeadersTest, ACutShowsInOnePartition) {
    const Told before{.leader = 1, .epoch = 5, .replicas = three, .in_sync = three};
    const Told now{.leader = 1, .epoch = 5, .replicas = three, .in_sync = {1, 2}};
    EXPECT_FALSE(has_lost_any({0, 1}, {before, before}, {before, before}));
    EXPECT_TRUE(has_lost_any({0, 1}, {before, before}, {before, now}));
}

TEST(LeadersTest, WhoWasStartedAgainSoonHadBeenAwayAllTheSame) {
    const Told before{.leader = 0, .epoch = 5, .replicas = three, .in_sync = three};
    const Told away{.leader = 1, .epoch = 6, .replicas = three, .in_sync = {1, 2}};
    const Told back{.leader = 0, .epoch = 7, .replicas = three, .in_sync = three};
    EXPECT_FALSE(have_come_back({0}, {before, before}, {{}, {}})) << "nothing happened";
    EXPECT_FALSE(have_come_back({0}, {before, before}, {{away}, {}})) << "it is away";
    EXPECT_TRUE(have_come_back({0}, {before, before}, {{away, back}, {}}));
    EXPECT_TRUE(have_come_back({0}, {before}, {{back}})) << "nobody looked while it was away";
    const Told reassigned{.leader = 0, .epoch = 6, .replicas = three, .in_sync = three};
    EXPECT_FALSE(have_come_back({0}, {before}, {{reassigned}})) << "it has led all the time";
    const Told preferred{.leader = 1, .epoch = 6, .replicas = three, .in_sync = three};
    EXPECT_FALSE(have_come_back({2}, {before}, {{preferred}})) << "another one led it";
    EXPECT_FALSE(have_come_back({0}, {before, before}, {{away, back}, {away}}));
}

TEST(LeadersTest, CountsWhatEachLeads) {
    const Told one{.leader = 1, .epoch = 5, .replicas = three, .in_sync = three};
    const Told none{.leader = -1, .epoch = 5, .replicas = three, .in_sync = {0}};
    EXPECT_EQ(led_by_each({one, one, none}), (std::map<int32_t, int>{{0, 0}, {1, 2}, {2, 0}}));
}

TEST(LeadersTest, AMajorityWithItsDataMustElectALeader) {
    const std::vector<Told> leaderless{{.replicas = three}};
    const std::vector<Told> led{{.leader = 1, .replicas = three}};
    LeaderlessTimer timer;
    for (const double now : {0, 100}) timer.observe(now, leaderless, {0}, three);
    for (const double now : {101, 130}) timer.observe(now, leaderless, {0, 1}, three);
    timer.observe(131, led, {0, 1}, three);
    timer.observe(140, leaderless, {0, 1}, three);
    EXPECT_EQ(timer.finding(), "");
    timer.observe(171, leaderless, {0, 1}, three);
    EXPECT_EQ(timer.finding(), "lab-0 for more than 30 s, while brokers 0, 1 ran");
}

TEST(LeadersTest, AMajorityOfBrokersIsNotOneOfReplicas) {
    LeaderlessTimer timer;
    for (const double now : {0, 100})
        timer.observe(now, {{.replicas = three}}, {2, 3, 4}, {0, 1, 2, 3, 4});
    EXPECT_EQ(timer.finding(), "");
}

}  // namespace
}  // namespace cli::trial

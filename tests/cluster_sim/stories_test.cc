// Chosen faults in the simulated cluster, with tighter bounds than those of the random ones.
#include <gtest/gtest.h>

#include "common/base/contains.h"
#include "common/metadata/tier.h"
#include "tests/cluster_sim/checks.h"

namespace cluster_sim {
namespace {

using base::BrokerId;

constexpr int kController = Fault::kActiveController;

/// The parameter is the seed, which decides who the active controller is, and all timing.
class Story : public testing::TestWithParam<uint64_t> {
  protected:
    void begin(const Scenario& scenario) {
        cluster.emplace(scenario, Defences::on, GetParam(), false);
    }
    void TearDown() override { EXPECT_EQ(run_and_check(*cluster, Defences::on), std::nullopt); }

    size_t topics() const { return cluster->scenario().topics.size(); }
    bool leads_any(int broker) {
        for (size_t i = 0; i < topics(); ++i)
            if (cluster->row(i)->leader.value == broker) return true;
        return false;
    }
    /// The longest that any record waited which was created in that time, or was pending at its
    /// start.
    InstantMs longest_wait_ms(InstantMs from, InstantMs to) {
        cluster->run_until(to + 3000);
        InstantMs longest = 0;
        for (size_t i = 0; i < topics(); ++i) {
            const auto& all = cluster->producer(i).acknowledged();
            if (cluster->since_start(all.back().at) < to) return cluster->now() - from;
            for (const auto& one : all)
                if (const auto created = cluster->since_start(one.created_at); created < to)
                    longest =
                        std::max(longest, cluster->since_start(one.at) - std::max(created, from));
        }
        return longest;
    }
    std::string degradation_of(int broker) {
        const auto& all = cluster->machine(broker).broker()->degradations();
        return all.empty() ? "" : all.back().cause;
    }

    std::optional<Cluster> cluster;
};

class SlowDisks : public Story {
  protected:
    void expect_failover(const std::vector<int>& slow) {
        begin({.faults = {{Fault::slow_disk, slow, 0, 50'000, 1000},
                          {Fault::crash, {kController}, 10'000, 40'000}}});
        cluster->run_until(25'000);
        const int dead = cluster->scenario().faults[1].targets.front();
        EXPECT_FALSE(leads_any(dead));
        EXPECT_LT(longest_wait_ms(35'000, 40'000), 3000);
    }
};

TEST_P(SlowDisks, OneDoesNotPreventAnElection) { expect_failover({0}); }
TEST_P(SlowDisks, TwoDoNotPreventAnElection) { expect_failover({0, 1}); }
TEST_P(SlowDisks, AllDoNotPreventAnElection) { expect_failover({0, 1, 2}); }

TEST_P(Story, SharedStorageServesRightAfterEachStall) {
    begin({.brokers = 5,
           .topics = {{{0, 1, 2}}, {{1, 2, 3}}, {{2, 3, 4}}, {{3, 4, 0}}, {{4, 0, 1}, 1}},
           .faults = {{Fault::hung_writes, {0, 1, 2, 3, 4}, 0, 80'000, 0, 4500, 10'000}},
           .is_shared_by_all = true});
    for (InstantMs stall = 0; stall < 70'000; stall += 14'500)
        EXPECT_LT(longest_wait_ms(stall + 4500, stall + 11'000), 500) << stall;
}

/// After 30 s the leaders ask for smaller ISRs, and the controller can't commit that.
TEST_P(Story, TheControllerDoesNotFenceItsOwnBrokerDuringALongStall) {
    begin({.faults = {{Fault::hung_syncs, {0, 1, 2}, 0, 40'000}}, .is_shared_by_all = true});
    EXPECT_LT(longest_wait_ms(40'000, 45'000), 2000);
}

TEST_P(Story, ABrokerThatHasRecoveredReturnsWhenItIsNeeded) {
    begin({.faults = {{Fault::hung_syncs, {2}, 0, 40'000, 0, 4500, 7000},
                      {Fault::crash, {1}, 41'000, 20'000}}});
    EXPECT_LT(longest_wait_ms(41'000, 50'000), 2000);
}

TEST_P(Story, AStalledBrokerThatAPartitionNeedsLosesOnlyItsOtherLeaderships) {
    begin({.topics = {{{2, 0, 1}}, {{2}, 1}}, .faults = {{Fault::hung_writes, {2}, 0, 20'000}}});
    cluster->run_until(7000);
    EXPECT_NE(cluster->row(0)->leader.value, 2);
    EXPECT_EQ(cluster->row(1)->leader.value, 2);
    EXPECT_TRUE(cluster->machine(0).broker()->image()->active(BrokerId{2}));
}

class SickNetwork : public Story {
  protected:
    void expect_failover(Fault::Kind kind, int64_t amount) {
        begin({.voters = {3},
               .topics = {{{0, 1, 2}}, {{0, 2, 1}}, {{0, 1, 2}}, {{1, 2, 0}}, {{2, 0, 1}}},
               .faults = {{kind, {0}, 0, 40'000, amount, 0, 0, {1, 2}}}});
        cluster->run_until(15'000);
        EXPECT_FALSE(leads_any(0));
        EXPECT_EQ(degradation_of(0), "slow_network");
        EXPECT_LT(longest_wait_ms(15'000, 20'000), 100);
    }
};

TEST_P(SickNetwork, ALeaderThatLosesLargePacketsIsReplaced) {
    expect_failover(Fault::large_packets_lost, 0);
}
TEST_P(SickNetwork, ALeaderWithAThinLinkIsReplaced) {
    expect_failover(Fault::limited_rate, 50'000);
}
TEST_P(SickNetwork, ALeaderThatIsCutFromItsFollowersIsReplaced) { expect_failover(Fault::cut, 0); }

TEST_P(Story, NoLeaderIsReplacedWhileAllLinksAreThin) {
    begin({.faults = {{Fault::limited_rate, {0, 1, 2}, 0, 40'000, 20'000}},
           .is_shared_by_all = true});
}

TEST_P(Story, AMachineThatKeepsPausingIsDemoted) {
    begin({.faults = {{Fault::pause, {1}, 0, 60'000, 0, 1500, 500}}});
    EXPECT_LT(longest_wait_ms(25'000, 55'000), 100);
    EXPECT_EQ(degradation_of(1), "unresponsive");
}

TEST_P(Story, AMachineWhoseLinkKeepsGoingDownIsDemoted) {
    begin({.faults = {{Fault::cut, {1}, 0, 90'000, 0, 5000, 5000}}});
    EXPECT_LT(longest_wait_ms(30'000, 85'000), 100);
    EXPECT_EQ(degradation_of(1), "unresponsive");
}

TEST_P(Story, AFollowerWhoseLinkToTheLeaderKeepsGoingDownStaysOut) {
    begin({.voters = {3},
           .topics = {{{0, 1, 2}}},
           .faults = {{Fault::cut, {1}, 0, 90'000, 0, 5000, 5000, {0}}}});
    EXPECT_LT(longest_wait_ms(20'000, 85'000), 100);
}

TEST_P(Story, AMachineThatWasAwayOnceReturnsAtOnce) {
    begin({.faults = {{Fault::pause, {1}, 0, 30'000}}});
    cluster->run_until(33'000);
    for (size_t i = 0; i < topics(); ++i)
        EXPECT_TRUE(base::contains(cluster->row(i)->isr, BrokerId{1}));
}

TEST_P(Story, NothingMovesWhileTheControllerIsCutFromAllBrokers) {
    begin({.voters = {3},
           .faults = {{Fault::cut, {3}, 0, 4000}, {Fault::cut, {3}, 10'000, 60'000}},
           .is_shared_by_all = true});
    EXPECT_LT(longest_wait_ms(0, 75'000), 100);
}

TEST_P(Story, AControllerThatIsCutFromTheBrokersHandsOver) {
    begin({.voters = {3, 4, 5},
           .faults = {{Fault::cut, {kController}, 0, 40'000, 0, 0, 0, {0, 1, 2}},
                      {Fault::crash, {0}, 10'000, 30'000}}});
    EXPECT_LT(longest_wait_ms(0, 30'000), 1000);
}

/// Broker 1 relapses until its probation lasts 40 s.
class AfterRelapses : public Story {
  protected:
    void expect_quick_failover(Fault first, Fault::Kind second, int64_t amount) {
        Scenario scenario{.voters = {3},
                          .faults = {{second, {2}, 83'000, 30'000, amount, 0, 0, {0, 1}}}};
        for (const InstantMs start_ms : {0, 30'000, 68'000}) {
            first.start_ms = start_ms;
            scenario.faults.push_back(first);
        }
        begin(scenario);
        cluster->run_until(83'000);
        ASSERT_NE(degradation_of(1), "");
        EXPECT_LT(longest_wait_ms(95'000, 105'000), 100);
        EXPECT_FALSE(leads_any(2));
    }
};

TEST_P(AfterRelapses, AMachineThatPausedStandsInForASickNetwork) {
    expect_quick_failover({Fault::pause, {1}, 0, 12'000, 0, 1500, 500}, Fault::large_packets_lost,
                          0);
}
TEST_P(AfterRelapses, ADiskThatWasSlowStandsInForOneThatIs) {
    expect_quick_failover({Fault::slow_disk, {1}, 0, 12'000, 1000}, Fault::slow_disk, 1000);
}

/// Its streams to the followers break only seconds after another broker leads.
TEST_P(Story, ADeposedLeaderReturnsNoOldEndOffset) {
    begin({.voters = {3},
           .faults = {{Fault::cut, {0}, 0, 30'000, 0, 0, 0, {3}},
                      {Fault::cut, {0}, 2500, 27'500, 0, 0, 0, {1, 2}}}});
    cluster->run_until(30'000);
    EXPECT_TRUE(cluster->watcher().stale_ends().empty());
}

TEST_P(Story, AReplicaThatWasAwayRejoinsATieredPartition) {
    begin({.topics = {{{0, 1, 2}, 2, true}},
           .faults = {{Fault::crash, {1}, 0, 40'000}, {Fault::power_loss, {0}, 45'000, 10'000}}});
    cluster->run_until(50'000);
    const auto& topic = *cluster->machine(1).broker()->image()->topic("t0");
    EXPECT_TRUE(metadata::tier_of(topic, 0).has_records());
    EXPECT_EQ(cluster->row(0)->leader.value, 1);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Story, testing::Range<uint64_t>(1, 6));
INSTANTIATE_TEST_SUITE_P(Seeds, AfterRelapses, testing::Range<uint64_t>(1, 6));
INSTANTIATE_TEST_SUITE_P(Seeds, SlowDisks, testing::Range<uint64_t>(1, 6));
INSTANTIATE_TEST_SUITE_P(Seeds, SickNetwork, testing::Range<uint64_t>(1, 6));

TEST(ClusterSimulation, RepeatsASeedExactly) {
    const auto acknowledgement_times = [](uint64_t seed) {
        Cluster cluster(draw_scenario(seed), Defences::on, seed, false);
        cluster.run_until(cluster.scenario().faults_end_ms() + 10'000);
        std::vector<InstantMs> times;
        for (size_t i = 0; i < cluster.scenario().topics.size(); ++i)
            for (const auto& one : cluster.producer(i).acknowledged()) times.push_back(one.at);
        return times;
    };
    for (uint64_t seed = 1; seed <= 10; ++seed)
        EXPECT_EQ(acknowledgement_times(seed), acknowledgement_times(seed)) << seed;
}

}  // namespace
}  // namespace cluster_sim

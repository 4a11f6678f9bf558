#include "controller/decisions/judge.h"

#include <gtest/gtest.h>

#include "controller/decisions/testing.h"

namespace controller {
namespace {

using base::BrokerId;
using base::InstantMs;

/// Three brokers that send a heartbeat every half second.
class JudgeTest : public testing::Test {
  protected:
    JudgeTest() {
        cluster.static_configs["min.insync.replicas"] = "2";
        for (int32_t id = 0; id < 3; ++id) beats[id] = healthy(id);
        add_topic({k0, k1, k2});
        sessions.begin(now);
        pass(500);
    }
    static kafka::BrokerHeartbeatRequest healthy(int32_t id) {
        return {.broker_id = id, .broker_epoch = 1, .symptoms = {.interval_ms = 500, .wait_ms = 2}};
    }
    void add_topic(const std::vector<BrokerId>& replicas, const std::vector<BrokerId>& isr = {}) {
        metadata::Partition row;
        row.replicas = replicas;
        row.isr = isr.empty() ? replicas : isr;
        row.leader = row.isr.front();
        const auto id = cluster.next_id();
        cluster.replay({metadata::topic_record("t" + std::to_string(id.lo), id),
                        metadata::partition_record(id, row)});
    }
    void stall(int32_t id, int32_t wait_ms = 3000) {
        beats[id].want_fence = beats[id].symptoms.stalled = true;
        beats[id].symptoms.wait_ms = wait_ms;
    }
    void pass(InstantMs ms) {
        for (const InstantMs end = now + ms; now < end;) {
            now += 100;
            judge.tick(*cluster.image(), sessions, now);
            if (now % 500 != 0) continue;
            for (const auto& [id, beat] : beats) {
                judge.report(beat, now);
                sessions.heard({BrokerId{id}, 1}, 0, now);
            }
        }
    }
    void fall_silent(int32_t id, InstantMs ms) {
        auto beat = beats.extract(id);
        pass(ms);
        beats.insert(std::move(beat));
    }
    /// Returns whether the broker is fenced.
    bool sentence(BrokerId id) {
        pass(500);
        auto decided = judge.sentence(cluster.state(), id, cluster.image()->position().index + 1);
        cluster.replay(std::move(decided.records));
        EXPECT_EQ(decided.fences, cluster.image()->broker(id)->fenced);
        return decided.fences;
    }
    BrokerId leader(uint64_t topic = 1) {
        return cluster.image()->partition({{1, topic}, 0})->leader;
    }
    std::string demotion(BrokerId id) { return judge.demotion(id).cause; }

    TestCluster cluster{3};
    Sessions sessions{{}};
    Judge judge{500};
    std::map<int32_t, kafka::BrokerHeartbeatRequest> beats;
    InstantMs now = 1'000'000;
};

TEST_F(JudgeTest, AStalledBrokerIsFencedIfEveryPartitionCanSpareIt) {
    add_topic({k1, k2, k0}, {k1, k2});
    stall(0);
    EXPECT_TRUE(sentence(k0));
    EXPECT_EQ(leader(), k1);
}

TEST_F(JudgeTest, AStalledBrokerThatIsNeededLosesOnlyWhatOthersCanLead) {
    add_topic({k0});
    stall(0);
    EXPECT_FALSE(sentence(k0));
    EXPECT_EQ(leader(1), k1);
    EXPECT_EQ(leader(2), k0);
    EXPECT_EQ(judge.demotion(k0).metadata_index, cluster.image()->position().index);
}

TEST_F(JudgeTest, NothingMovesToBrokersThatWaitAlmostAsLong) {
    stall(0);
    beats[1].symptoms.wait_ms = 2500;
    EXPECT_FALSE(sentence(k0));
    beats[1] = healthy(1);
    EXPECT_FALSE(sentence(k0)) << "its own stall may have ended just after its heartbeat";
    EXPECT_EQ(leader(), k0);
}

TEST_F(JudgeTest, ADiskThatHangsIsWorseThanSlowOnes) {
    beats[1].symptoms.wait_ms = beats[2].symptoms.wait_ms = 1000;
    stall(0, 4000);
    EXPECT_TRUE(sentence(k0));
}

TEST_F(JudgeTest, AFencedBrokerReturnsWhenItIsQuickAgainOrNeeded) {
    stall(0);
    ASSERT_TRUE(sentence(k0));
    beats[0] = healthy(0);
    pass(500);
    EXPECT_TRUE(judge.keeps_fenced(cluster.state(), k0));
    pass(1500);
    EXPECT_FALSE(judge.keeps_fenced(cluster.state(), k0));
    beats[0].symptoms.wait_ms = 2000;
    pass(500);
    EXPECT_TRUE(judge.keeps_fenced(cluster.state(), k0));
    cluster.fence(1);
    EXPECT_FALSE(judge.keeps_fenced(cluster.state(), k0));
}

TEST_F(JudgeTest, ABrokerWhoseDisksHaveFailedIsFencedAlthoughAPartitionHasOnlyIt) {
    add_topic({k0});
    beats[0].want_fence = true;
    EXPECT_TRUE(sentence(k0));
}

TEST_F(JudgeTest, BrokersOfOlderReleasesAreJudgedByTheirSyncTimes) {
    for (auto& [id, beat] : beats) {
        beat.symptoms = {};
        beat.sync_ms = 3000;
    }
    beats[0].want_fence = true;
    EXPECT_FALSE(sentence(k0));
    beats[1].sync_ms = beats[2].sync_ms = 4;
    pass(1500);
    EXPECT_TRUE(sentence(k0));
}

TEST_F(JudgeTest, ALeaderThatTwoHealthyFollowersTrailIsReplaced) {
    beats[0].symptoms.trailing_followers = {{1, 1000}, {2, 1000}};
    pass(2000);
    EXPECT_FALSE(sentence(k0));
    ASSERT_EQ(leader(), k0);
    pass(1000);
    EXPECT_FALSE(sentence(k0));
    EXPECT_EQ(leader(), k1);
    EXPECT_EQ(demotion(k0), "slow_network");
}

TEST_F(JudgeTest, ALeaderAtTheFarEndOfASaturatedLinkIsReplacedOnlyIfItsFollowersFallBehind) {
    for (const BrokerId id : {k0, k1, k2}) {
        metadata::Broker broker = *cluster.image()->broker(id);
        broker.rack = id == k0 ? "far" : "near";
        cluster.replay({metadata::broker_record(broker)});
    }
    beats[0].symptoms.trailing_followers = {{1, 20'000}, {2, 20'000}};
    pass(60'000);
    EXPECT_FALSE(sentence(k0));
    EXPECT_EQ(demotion(k0), "");
    ASSERT_EQ(leader(), k0);
    beats[0].symptoms.trailing_followers = {{1, 30'000}, {2, 30'000}};
    pass(3500);
    EXPECT_FALSE(sentence(k0));
    EXPECT_EQ(leader(), k1);
}

TEST_F(JudgeTest, ADeadBrokerThatIsStillBeingFencedIsNoWitness) {
    beats[0].symptoms.trailing_followers = {{1, 1000}, {2, 1000}};
    beats.erase(1);
    // Each failed attempt to connect reports the loss again.
    for (int attempt = 0; attempt < 50; ++attempt) {
        sessions.lost({k1, 1}, now);
        pass(200);
    }
    EXPECT_FALSE(sentence(k0));
    EXPECT_EQ(demotion(k0), "");
    EXPECT_EQ(leader(), k0);
}

TEST_F(JudgeTest, ALeaderIsNotBlamedForWhatItsFollowersExplain) {
    beats[0].symptoms.trailing_followers = {{1, 1000}, {2, 1000}};
    for (const kafka::BrokerSymptoms& symptoms :
         {kafka::BrokerSymptoms{.interval_ms = 500, .wait_ms = 400},
          kafka::BrokerSymptoms{.interval_ms = 500, .busy_leaders = {0}},
          kafka::BrokerSymptoms{.interval_ms = 500,
          .trailing_followers = {{0, 1000}, {2, 1000}}}}) {
        beats[1].symptoms = symptoms;
        pass(30'000);
        EXPECT_EQ(demotion(k0), "");
    }
}

TEST_F(JudgeTest, ASlowDiskDoesNotExplainAMuchLargerLag) {
    beats[0].symptoms.trailing_followers = {{1, 4000}, {2, 4000}};
    beats[1].symptoms.wait_ms = 400;
    pass(7000);
    EXPECT_EQ(demotion(k0), "slow_network");
}

TEST_F(JudgeTest, WaitsAreComparedEvenIfNoReplicaCountsAsSlow) {
    judge = Judge(0);
    stall(0);
    beats[1].symptoms.wait_ms = beats[2].symptoms.wait_ms = 2500;
    EXPECT_FALSE(sentence(k0));
    EXPECT_EQ(leader(), k0);
}

TEST_F(JudgeTest, OnlyALongWaitStandsInForTheSyncTime) {
    beats[0].sync_ms = 3;
    for (const auto& [wait_ms, expected_ms] : {std::pair{400, 3}, std::pair{2000, 2000}}) {
        beats[0].symptoms.wait_ms = wait_ms;
        pass(500);
        EXPECT_EQ(judge.sync_ms(beats[0]), expected_ms);
    }
}

TEST_F(JudgeTest, ADemotedBrokerThatIsWellIsPardonedWhenAnotherTurnsSick) {
    for (int i = 0; i < 3; ++i) {
        pass(1000);
        fall_silent(1, 4000);
    }
    pass(3000);
    sentence(k1);
    ASSERT_EQ(demotion(k1), "unresponsive");
    beats[0].symptoms.wait_ms = 1000;
    pass(1500);
    sentence(k1);
    EXPECT_FALSE(judge.demotion(k1).is_pardoned) << "the other's trouble may be brief";
    pass(1000);
    sentence(k1);
    EXPECT_TRUE(judge.demotion(k1).is_pardoned);
    EXPECT_EQ(demotion(k1), "");
}

TEST_F(JudgeTest, OneLongSilenceIsForgivenButRelapsesLastLongerEachTime) {
    fall_silent(0, 60'000);
    pass(20'000);
    ASSERT_EQ(demotion(k0), "");
    for (const InstantMs period_ms : {10'000, 20'000, 40'000}) {
        for (int i = 0; i < 3; ++i) {
            pass(1000);
            fall_silent(0, 4000);
        }
        pass(period_ms - 1000);
        EXPECT_EQ(demotion(k0), "unresponsive") << period_ms;
        pass(2000);
        EXPECT_EQ(demotion(k0), "") << period_ms;
    }
}

TEST_F(JudgeTest, NothingCountsWhileAllAreSick) {
    for (int i = 0; i < 10; ++i) {
        for (const int32_t id : {0, 1, 2}) stall(id, 4500);
        pass(2000);
        for (const int32_t id : {0, 1, 2}) beats[id] = healthy(id);
        pass(1000);
    }
    for (const BrokerId id : {k0, k1, k2}) EXPECT_EQ(demotion(id), "");
}

TEST_F(JudgeTest, ABrokerWithLongerHeartbeatIntervalsIsNotLate) {
    beats[0].symptoms.interval_ms = 2500;
    for (int i = 0; i < 20; ++i) {
        pass(500);
        fall_silent(0, 2000);
    }
    EXPECT_EQ(demotion(k0), "");
}

TEST_F(JudgeTest, ALowThresholdDoesNotMakeADistantBrokerLate) {
    judge = Judge(50);
    beats[0].symptoms.interval_ms = 200;  // and a round trip of 300 ms
    pass(30'000);
    EXPECT_EQ(demotion(k0), "");
}

}  // namespace
}  // namespace controller

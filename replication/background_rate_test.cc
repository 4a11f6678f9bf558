#include "replication/background_rate.h"

#include <gtest/gtest.h>

#include "common/io/fake_shards.h"
#include "replication/background_throttle.h"

namespace replication {
namespace {

using namespace std::chrono_literals;

constexpr int64_t kMiB = 1 << 20;
constexpr int64_t kMinRate = BackgroundRate::kDefaultMinBytesPerSecond;

/// A disk on which produces stall whenever background work exceeds its spare capacity.
class BackgroundRateTest : public ::testing::Test {
  protected:
    struct Totals {
        int stalls = 0;
        int64_t mean_rate = 0;
    };

    Totals run(int intervals) {
        Totals totals;
        for (int i = 0; i < intervals; ++i) {
            const int64_t used = std::min(rate.bytes_per_s().value_or(demand), demand);
            const bool stalls = used > spare;
            rate.update({250, 100, stalls ? 10 * usual_us : usual_us, used / 4});
            totals.stalls += stalls;
            totals.mean_rate += used / intervals;
        }
        return totals;
    }

    BackgroundRate rate;
    int64_t demand = 1000 * kMiB;
    int64_t spare = 200 * kMiB;
    int64_t usual_us = 20'000;
};

TEST_F(BackgroundRateTest, ThereIsNoLimitWithoutProduces) {
    EXPECT_EQ(rate.bytes_per_s(), std::nullopt);
    run(1);
    EXPECT_EQ(rate.bytes_per_s(), kMinRate);
    rate.update({.duration_ms = 1000});
    EXPECT_EQ(rate.bytes_per_s(), kMinRate);
    rate.update({.duration_ms = 1000});
    EXPECT_EQ(rate.bytes_per_s(), std::nullopt);
}

TEST_F(BackgroundRateTest, UsesMostOfTheSpareCapacityAndRarelyMore) {
    run(40);
    const Totals totals = run(1000);
    EXPECT_LE(totals.stalls, 60);
    EXPECT_GE(totals.mean_rate, spare * 3 / 4);
}

TEST_F(BackgroundRateTest, FollowsASuddenLossOfCapacity) {
    run(100);
    spare = 30 * kMiB;
    run(3);
    EXPECT_LE(rate.bytes_per_s(), spare);
}

TEST_F(BackgroundRateTest, KeepsToTheMinimumWhateverThatCosts) {
    spare = 0;
    rate.set_min_bytes_per_s(100 * kMiB);
    for (int i = 0; i < 100; ++i) {
        usual_us += usual_us / 10;
        run(1);
        ASSERT_GE(rate.bytes_per_s(), 100 * kMiB);
    }
}

TEST_F(BackgroundRateTest, RecoversWhenProducesAreSlowForAnotherReason) {
    run(100);
    usual_us *= 5;
    run(300);
    EXPECT_GE(run(100).mean_rate, spare * 3 / 4);
}

TEST_F(BackgroundRateTest, ForgetsTheLatencyOfAHeavierLoad) {
    usual_us *= 10;
    run(5);
    usual_us /= 10;
    run(40);
    EXPECT_LE(run(1000).stalls, 60);
}

TEST_F(BackgroundRateTest, YieldsToProducesThatAreOnlyALittleSlower) {
    for (int i = 0; i < 200; ++i) {
        const int64_t used = rate.bytes_per_s().value_or(0);
        rate.update({250, 100, used > 20 * kMiB ? usual_us * 4 / 3 : usual_us, used / 4});
        ASSERT_LE(rate.bytes_per_s(), 25 * kMiB);
    }
}

TEST_F(BackgroundRateTest, TheJitterOfSingleProducesDoesNotHoldItDown) {
    for (int i = 0; i < 30; ++i)
        rate.update({250, 1, usual_us * (1 + i % 3), rate.bytes_per_s().value_or(0) / 4});
    EXPECT_GE(rate.bytes_per_s(), 100 * kMiB);
}

TEST_F(BackgroundRateTest, GrowsQuicklyAgainOncePastTheHarmfulRate) {
    spare = 5 * kMiB;
    run(50);
    spare = demand;
    run(50);
    EXPECT_GE(rate.bytes_per_s(), 100 * kMiB);
}

TEST_F(BackgroundRateTest, DoesNotGrowWhileItIsUnused) {
    demand = 40 * kMiB;
    run(1000);
    EXPECT_LT(rate.bytes_per_s(), 2 * demand);
}

TEST_F(BackgroundRateTest, ToleratesLatenciesThatAreShortAnyway) {
    usual_us = 250;
    run(40);
    EXPECT_GE(rate.bytes_per_s(), demand);
}

/// Two intervals in seven are five times as slow, whatever the background work does.
int64_t rate_beside_hiccups(BackgroundRate& rate, int idle_intervals, int busy_intervals) {
    for (int i = 0; i < idle_intervals + busy_intervals; ++i) {
        const int64_t used = i < idle_intervals ? 0 : rate.bytes_per_s().value_or(0);
        rate.update({250, 100, i % 7 >= 5 ? 40'000 : 8000, used / 4});
    }
    return rate.bytes_per_s().value_or(0);
}

TEST_F(BackgroundRateTest, HiccupsThatItDoesNotCauseDoNotHoldItDown) {
    EXPECT_GE(rate_beside_hiccups(rate, 28, 28), 200 * kMiB);
}

TEST(RepairRateTest, ReachesTheSpeedOfADiskWithinTwoSeconds) {
    BackgroundRate rate(BackgroundRate::Work::repair);
    EXPECT_GE(rate_beside_hiccups(rate, 4, 8), 500 * kMiB);
}

TEST(RepairRateTest, HalvesOnlyOnceWhileTheQueueOfProducesDrains) {
    BackgroundRate rate(BackgroundRate::Work::repair);
    const int64_t harmful = rate_beside_hiccups(rate, 4, 8);
    for (int i = 0; i < 5; ++i) rate.update({250, 100, 40'000, rate.bytes_per_s().value_or(0) / 4});
    EXPECT_EQ(rate.bytes_per_s(), harmful / 2);
}

TEST(RepairRateTest, YieldsToLastingHarmDownToItsHigherFloor) {
    BackgroundRate rate(BackgroundRate::Work::repair);
    rate_beside_hiccups(rate, 4, 8);
    for (int i = 0; i < 20; ++i)
        rate.update({250, 100, 20'000, rate.bytes_per_s().value_or(0) / 4});
    EXPECT_EQ(rate.bytes_per_s(), 4 * kMinRate);
}

TEST(BackgroundThrottleTest, RepairNeitherWaitsForOtherWorkNorLeavesItADebt) {
    io::FakeShards shards;
    BackgroundThrottle throttle(1);
    throttle.record_produce(shards.at(0), 5ms);
    throttle.tick(shards.at(0));
    EXPECT_EQ(throttle.spend(kMinRate, 0), 1000);
    EXPECT_EQ(throttle.spend_on_catch_up(BackgroundRate::Work::repair, 4 * kMinRate, 0), 1000);
    EXPECT_EQ(throttle.spend(kMinRate, 0), 2000);
}

TEST(BackgroundThrottleTest, CallersShareTheRateAndSaveUpNoBurst) {
    io::FakeShards shards;
    BackgroundThrottle throttle(1);
    EXPECT_EQ(throttle.spend(1000 * kMiB, 0), 0);
    throttle.record_produce(shards.at(0), 5ms);
    throttle.tick(shards.at(0));
    EXPECT_EQ(throttle.spend(kMinRate, 0), 1000);
    EXPECT_EQ(throttle.spend(kMinRate, 0), 2000);
    EXPECT_EQ(throttle.spend(kMinRate, 60'000), 60'990);
}

TEST(BackgroundThrottleTest, OtherWorkWaitsForAMoveButNotTheReverse) {
    io::FakeShards shards;
    BackgroundThrottle throttle(1);
    throttle.record_produce(shards.at(0), 5ms);
    throttle.tick(shards.at(0));
    EXPECT_EQ(throttle.spend(10 * kMinRate, 0), 10'000);
    EXPECT_EQ(throttle.spend_on_catch_up(BackgroundRate::Work::deferrable, kMinRate, 0), 1000);
    EXPECT_EQ(throttle.spend_on_catch_up(BackgroundRate::Work::deferrable, kMinRate, 0), 2000);
    EXPECT_EQ(throttle.spend(kMinRate, 0), 13'000);
}

}  // namespace
}  // namespace replication

#include "broker/membership/slow_disk.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

using base::InstantMs;

constexpr InstantMs kNever = 600'000;

class SlowDiskTest : public testing::Test {
  protected:
    SlowDiskTest() { disk.check({}, peer_ms, now); }
    /// Checks every half second, as heartbeats do. Returns when the verdict has changed.
    InstantMs until(bool slow, const SlowDisk::Syncs& syncs) {
        const InstantMs from = now;
        while (disk.slow() != slow && now - from < kNever) disk.check(syncs, peer_ms, now += 500);
        return now - from;
    }

    InstantMs now = 1'000'000;
    std::optional<InstantMs> peer_ms = 4;
    SlowDisk disk{{}};
};

TEST_F(SlowDiskTest, LateSyncsMakeItSlowAfterTwoSeconds) {
    EXPECT_EQ(until(true, {.longest_ms = 499}), kNever);
    EXPECT_EQ(until(true, {.longest_ms = 500}), 2000);
    EXPECT_TRUE(disk.late());
}

TEST_F(SlowDiskTest, APardonHelpsOnlyADiskThatIsFastAgain) {
    until(true, {.longest_ms = 1000});
    disk.pardon();
    EXPECT_TRUE(disk.slow());
    disk.check({.longest_ms = 2}, peer_ms, now += 500);
    disk.pardon();
    EXPECT_FALSE(disk.slow());
}

TEST_F(SlowDiskTest, SoDoesOneSyncThatHangs) {
    EXPECT_EQ(until(true, {.oldest_since = now + 100}), 2500);
    EXPECT_EQ(disk.sync_ms(), 2400);
}

TEST_F(SlowDiskTest, NothingIsSlowUnlessThePeersAreKnownToBeFast) {
    for (const auto peers : {std::optional<InstantMs>(), {251}, {1000}}) {
        peer_ms = peers;
        EXPECT_EQ(until(true, {.longest_ms = 1000}), kNever);
    }
    peer_ms = 500;
    EXPECT_EQ(until(true, {.longest_ms = 60'000}), kNever);
}

TEST_F(SlowDiskTest, OccasionalLateSyncsAndPausesDoNotAddUp) {
    for (int i = 0; i < 100; ++i) {
        disk.check({.longest_ms = 60'000}, peer_ms, now += 60'000);
        for (int fast = 0; fast < 2; ++fast) disk.check({.longest_ms = 2}, peer_ms, now += 500);
        ASSERT_FALSE(disk.slow());
    }
}

TEST_F(SlowDiskTest, RareSyncsAddUpIfAllAreLate) {
    for (int i = 0; i < 4; ++i) {
        ASSERT_FALSE(disk.slow());
        for (int idle = 0; idle < 30; ++idle) disk.check({}, peer_ms, now += 500);
        EXPECT_EQ(disk.sync_ms(), std::nullopt);
        disk.check({.longest_ms = 700}, peer_ms, now += 500);
    }
    EXPECT_TRUE(disk.slow());
}

TEST_F(SlowDiskTest, ItReturnsLaterAfterEachRelapse) {
    for (const InstantMs expected : {10'000, 20'000, 40'000}) {
        until(true, {.longest_ms = 1000});
        EXPECT_EQ(until(false, {.longest_ms = 2}), expected);
    }
}

TEST_F(SlowDiskTest, ItStaysSlowWithoutAControllerButNotOnceAllAreSlow) {
    until(true, {.longest_ms = 1000});
    peer_ms.reset();
    EXPECT_EQ(until(false, {.longest_ms = 1000}), kNever);
    peer_ms = 1000;
    EXPECT_EQ(until(false, {.longest_ms = 1000}), 10'000);
}

TEST_F(SlowDiskTest, AThresholdOfZeroOnlyMeasures) {
    disk = SlowDisk({.threshold_ms = 0});
    EXPECT_EQ(until(true, {.longest_ms = 5000}), kNever);
    EXPECT_EQ(disk.sync_ms(), 5000);
}

}  // namespace
}  // namespace broker

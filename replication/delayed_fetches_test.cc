#include "replication/delayed_fetches.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace replication {
namespace {

class DelayedFetchesTest : public ::testing::Test {
  protected:
    using Offsets = std::vector<base::Offset>;

    uint64_t add(base::Offset offset, bool committed = false) {
        return fetches.add(
            offset, [this, offset] { called.push_back(offset); }, committed);
    }
    /// Runs the woken fetches and returns their offsets.
    Offsets run() {
        std::exchange(woken, {}).run();
        return std::exchange(called, {});
    }

    DelayedFetches fetches;
    DelayedFetches::Woken woken;
    Offsets called;
};

TEST_F(DelayedFetchesTest, WakesOnceBelowTheHighWatermarkAndOnlyInRun) {
    for (const base::Offset offset : {5, 4, 2}) add(offset);
    fetches.wake_uncommitted(5, woken);
    EXPECT_EQ(called, Offsets{});
    EXPECT_EQ(run(), (Offsets{2, 4}));
    fetches.wake_uncommitted(6, woken);
    EXPECT_EQ(run(), Offsets{5});
}

TEST_F(DelayedFetchesTest, ReadCommittedWaitsForTheLastStableOffset) {
    add(1, true);
    add(2);
    fetches.wake_uncommitted(9, woken);
    fetches.wake_committed(1, woken);
    EXPECT_EQ(run(), Offsets{2});
    EXPECT_TRUE(fetches.has_committed());
    fetches.wake_committed(2, woken);
    EXPECT_EQ(run(), Offsets{1});
    EXPECT_FALSE(fetches.has_committed());
}

TEST_F(DelayedFetchesTest, CancelRemovesOnlyItsFetch) {
    const uint64_t key = add(1);
    EXPECT_NE(key, 0u);
    add(1);
    add(0, true);
    fetches.cancel(add(3, true));
    fetches.cancel(key);
    fetches.cancel(key);
    fetches.wake_all(woken);
    EXPECT_EQ(run(), (Offsets{0, 1}));
}

TEST_F(DelayedFetchesTest, CancelAfterWakingDoesNothing) {
    const uint64_t first = add(1);
    const uint64_t second = add(2);
    fetches.wake_uncommitted(2, woken);
    fetches.cancel(first);
    fetches.wake_all(woken);
    fetches.cancel(second);
    EXPECT_EQ(run(), (Offsets{1, 2}));
}

TEST_F(DelayedFetchesTest, FetchAddedByACallbackKeepsWaiting) {
    fetches.add(
        1, [this] { add(1); }, false);
    fetches.wake_all(woken);
    EXPECT_EQ(run(), Offsets{});
    fetches.wake_all(woken);
    EXPECT_EQ(run(), Offsets{1});
}

}  // namespace
}  // namespace replication

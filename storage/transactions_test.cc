#include "storage/transactions.h"

#include <gtest/gtest.h>

#include <limits>

namespace storage {
namespace {

constexpr base::Offset no_offset = std::numeric_limits<base::Offset>::max();

TEST(UnreplicatedMarkers, HoldBackUntilTheHighWatermarkHasPassedThem) {
    UnreplicatedMarkers markers;
    EXPECT_EQ(markers.first(0), no_offset);
    markers.add({10, 20});
    markers.add({15, 30});
    EXPECT_EQ(markers.first(5), 10);
    EXPECT_EQ(markers.first(20), 10) << "the marker itself is not replicated yet";
    EXPECT_EQ(markers.first(21), 15);
    EXPECT_EQ(markers.first(31), no_offset);
    markers.replicated_to(21);
    EXPECT_EQ(markers.first(21), 15);
    EXPECT_EQ(markers.entries().size(), 1u);
}

TEST(UnreplicatedMarkers, ALongTransactionHoldsBackThoseThatEndedWithinIt) {
    UnreplicatedMarkers markers;
    markers.add({10, 20});
    markers.add({25, 30});
    markers.add({5, 40});
    EXPECT_EQ(markers.first(0), 5);
    EXPECT_EQ(markers.first(35), 5);
    EXPECT_EQ(markers.entries().size(), 1u) << "it is the answer for as long as the others";
}

/// Followers may be down for a long time while a producer keeps running.
TEST(UnreplicatedMarkers, AreBoundedAndNeverHoldBackTooLittle) {
    UnreplicatedMarkers markers;
    const base::Offset count = 20 * UnreplicatedMarkers::max_entries;
    for (base::Offset i = 0; i < count; ++i) markers.add({10 * i, 10 * i + 5});
    EXPECT_LE(markers.entries().size(), UnreplicatedMarkers::max_entries);
    EXPECT_TRUE(UnreplicatedMarkers::valid(markers.entries()));
    for (base::Offset i = 0; i < count; ++i) {
        ASSERT_LE(markers.first(10 * i + 5), 10 * i);
        if (i >= count - 1000) {
            ASSERT_EQ(markers.first(10 * i + 5), 10 * i) << "of late, exactly";
        }
    }
    EXPECT_EQ(markers.first(10 * count), no_offset);
}

}  // namespace
}  // namespace storage

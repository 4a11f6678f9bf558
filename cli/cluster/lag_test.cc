#include "cli/cluster/lag.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

/// t-0 has 10 records, t-1 has 5, t-2 has none; the group doesn't read u.
OffsetListing lag_listing() {
    OffsetListing out;
    out.resolved[{"t", 0}].range = {0, 10};
    out.resolved[{"t", 1}].range = {0, 5};
    out.resolved[{"t", 2}].range = {7, 7};
    out.errors[{"u", 0}] = without_leader;
    return out;
}

GroupLag lag_with(const TopicOffsets& commits, const OffsetListing& listing = lag_listing()) {
    return group_lag(commits, topics_of(commits), listing);
}

TEST(GroupLag, IsExactIfAllPartitionsWithRecordsHaveCommits) {
    const GroupLag lag = lag_with({{{"t", 0}, 4}, {{"t", 1}, 5}, {{"deleted", 0}, 1}});
    EXPECT_EQ(lag.text(), "6");
    EXPECT_EQ(lag.partitions.size(), 4U);
}

TEST(GroupLag, OfAShareGroupIsExactOnlyIfItsCoordinatorKnowsEachPartition) {
    kafka::ShareOffsets offsets{{{"t", 0}, {.start = 4, .lag = 2}},
                                {{"t", 1}, {.start = 5, .lag = 0}}};
    const auto text = [&] { return share_group_lag(offsets, {"t"}, lag_listing()).text(); };
    EXPECT_EQ(text(), "2");
    offsets[{"t", 1}].lag.reset();
    EXPECT_EQ(text(), "at least 2");
    offsets[{"t", 1}] = {};
    EXPECT_EQ(text(), "at least 2");
    offsets[{"t", 1}] = {.start = 5, .lag = 0};
    offsets[{"t", 2}].error_code = kafka::ErrorCode::coordinator_not_available;
    EXPECT_EQ(text(), "at least 2");
}

TEST(GroupLag, IsALowerBoundIfAPartitionHasNoLeader) {
    OffsetListing listing = lag_listing();
    listing.resolved.erase({"t", 1});
    listing.errors[{"t", 1}] = without_leader;
    const GroupLag lag = lag_with({{{"t", 0}, 4}, {{"t", 1}, 5}}, listing);
    EXPECT_EQ(lag.text(), "at least 6");
    EXPECT_TRUE(lag.end_unknown);
    EXPECT_EQ(lag_with({{{"t", 0}, 10}, {{"t", 1}, 5}}, listing).text(), "unknown");
}

TEST(GroupLag, IsALowerBoundIfRecordsHaveNoCommit) {
    const GroupLag lag = lag_with({{{"t", 0}, 4}});
    EXPECT_EQ(lag.text(), "at least 6");
    EXPECT_FALSE(lag.end_unknown);
}

TEST(GroupLag, IsNotReducedByACommitBeyondTheEnd) {
    EXPECT_EQ(lag_with({{{"t", 0}, 4}, {{"t", 1}, 500}}).text(), "at least 6");
}

TEST(GroupLag, IsNoNumberWithoutPartitions) { EXPECT_EQ(lag_with({}).text(), "-"); }

}  // namespace
}  // namespace cli

#include "common/kafka_client/lag.h"

#include <gtest/gtest.h>

namespace kafka_client {
namespace {

/// t-0 has 10 records, t-1 has 5, t-2 has none; the group doesn't read u.
OffsetRanges lag_listing() {
    OffsetRanges out;
    out[{"t", 0}] = OffsetRange{0, 10};
    out[{"t", 1}] = OffsetRange{0, 5};
    out[{"t", 2}] = OffsetRange{7, 7};
    out[{"u", 0}] = base::unavailable("no leader");
    return out;
}

GroupLag lag_with(const TopicOffsets& commits, const OffsetRanges& listing = lag_listing()) {
    GroupProgress group;
    for (const auto& [partition, offset] : commits) group.offsets[partition].committed = offset;
    return group_lag(group, listing);
}

TEST(GroupLag, IsExactIfAllPartitionsWithRecordsHaveCommits) {
    const GroupLag lag = lag_with({{{"t", 0}, 4}, {{"t", 1}, 5}, {{"deleted", 0}, 1}});
    EXPECT_EQ(lag.text(), "6");
    EXPECT_EQ(lag.partitions.size(), 4U);
}

TEST(GroupLag, OfAShareGroupIsExactOnlyIfItsCoordinatorKnowsEachPartition) {
    GroupOffsets offsets{{{"t", 0}, {.committed = 4, .share_lag = 2}},
                         {{"t", 1}, {.committed = 5, .share_lag = 0}}};
    const auto text = [&] {
        return group_lag({{.type = kafka::GroupType::share}, offsets}, lag_listing()).text();
    };
    EXPECT_EQ(text(), "2");
    offsets[{"t", 1}].share_lag.reset();
    EXPECT_EQ(text(), "at least 2");
    offsets[{"t", 1}] = {};
    EXPECT_EQ(text(), "at least 2");
    offsets[{"t", 1}] = {.committed = 5, .share_lag = 0};
    offsets[{"t", 2}].error_code = kafka::ErrorCode::coordinator_not_available;
    EXPECT_EQ(text(), "at least 2");
}

TEST(GroupLag, IsALowerBoundIfAPartitionHasNoLeader) {
    OffsetRanges listing = lag_listing();
    listing[{"t", 1}] = base::unavailable("no leader");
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
}  // namespace kafka_client

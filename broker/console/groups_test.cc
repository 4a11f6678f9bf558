#include "broker/console/groups.h"

#include <gtest/gtest.h>

namespace broker::console {
namespace {

TEST(ConsoleGroupsTest, LagIsUnknownWhileAPartitionHasNoLeader) {
    const NamedPartition first{"t", 0}, second{"t", 1}, uncommitted{"t", 2};
    GroupProgress group;
    group.offsets[first].committed = 3;
    group.offsets[second].committed = 0;
    kafka_client::OffsetRanges ends;
    for (const auto& tp : {first, second, uncommitted}) ends[tp] = kafka_client::OffsetRange{0, 10};
    EXPECT_EQ(group_json(group, ends)["lag"], 17);

    ends[second] = base::unavailable("no leader");
    const auto json = group_json(group, ends);
    EXPECT_TRUE(json["lag"].is_null());
    EXPECT_EQ(json["known_lag"], 7);
    EXPECT_EQ(json["unknown_partitions"], 1);
    EXPECT_EQ(json["uncommitted_partitions"], 1);
    EXPECT_EQ(json["partitions"][1]["error"], "no leader");
}

TEST(ConsoleGroupsTest, TheLagOfAShareGroupIsItsCoordinators) {
    const NamedPartition first{"t", 0}, second{"t", 1};
    GroupProgress group;
    group.description.type = kafka::GroupType::share;
    group.offsets[first] = {.committed = 3, .share_lag = 2};
    group.offsets[second].error_code = kafka::ErrorCode::coordinator_load_in_progress;
    kafka_client::OffsetRanges ends;
    ends[first] = kafka_client::OffsetRange{0, 10};
    ends[second] = kafka_client::OffsetRange{0, 0};
    const auto json = group_json(group, ends);
    EXPECT_TRUE(json["lag"].is_null());
    EXPECT_EQ(json["known_lag"], 2);
    EXPECT_EQ(json["partitions"][1]["error"], "COORDINATOR_LOAD_IN_PROGRESS");
}

}  // namespace
}  // namespace broker::console

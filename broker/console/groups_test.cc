#include "broker/console/groups.h"

#include <gtest/gtest.h>

namespace broker::console {
namespace {

TEST(ConsoleGroupsTest, LagIsUnknownWhileAPartitionHasNoLeader) {
    const NamedPartition first{"t", 0}, second{"t", 1}, uncommitted{"t", 2};
    GroupState group;
    group.partitions[first].committed = 3;
    group.partitions[second].committed = 0;
    group.partitions[uncommitted].member = "m";
    BoundsByPartition ends;
    for (const auto& tp : {first, second, uncommitted}) ends[tp].end = 10;
    EXPECT_EQ(group_json(group, ends)["lag"], 17);

    ends[second].error = base::unavailable("no leader");
    const auto json = group_json(group, ends);
    EXPECT_TRUE(json["lag"].is_null());
    EXPECT_EQ(json["known_lag"], 7);
    EXPECT_EQ(json["unknown_partitions"], 1);
    EXPECT_EQ(json["uncommitted_partitions"], 1);
    EXPECT_EQ(json["partitions"][1]["error"], "no leader");
}

TEST(ConsoleGroupsTest, TheLagOfAShareGroupIsItsCoordinators) {
    const NamedPartition first{"t", 0}, second{"t", 1};
    GroupState group;
    group.description.type = kafka::GroupType::share;
    group.partitions[first] = {.committed = 3, .share_lag = 2};
    group.partitions[second].error = base::unavailable("loading");
    BoundsByPartition ends;
    ends[first].end = 10;
    ends[second].end = 0;
    const auto json = group_json(group, ends);
    EXPECT_TRUE(json["lag"].is_null());
    EXPECT_EQ(json["known_lag"], 2);
    EXPECT_EQ(json["partitions"][1]["error"], "loading");
}

}  // namespace
}  // namespace broker::console

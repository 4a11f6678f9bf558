#include "cli/lab/cluster/placement.h"

#include <gtest/gtest.h>

namespace lab {
namespace {

TEST(PlacementTest, CountsEmptyMembersAndReplicasOnLostBrokers) {
    kafka::MetadataResponse metadata;
    auto& partitions = metadata.topics.emplace_back().partitions;
    for (const int32_t follower : {1, 1, 2}) {
        auto& p = partitions.emplace_back();
        p.leader_id = 0;
        p.replica_nodes = p.isr_nodes = {0, follower};
    }
    EXPECT_EQ(placement_of(metadata, {0, 1, 2}).replica_spread, 2);
    EXPECT_EQ(placement_of(metadata, {0, 1, 2}).leader_spread, 3);
    EXPECT_EQ(placement_of(metadata, {0, 1, 2}).under_replicated, 0);
    EXPECT_EQ(placement_of(metadata, {0, 1, 2, 3}).replica_spread, 3);
    EXPECT_EQ(placement_of(metadata, {0, 1}).under_replicated, 1);
    partitions[0].isr_nodes = {0};
    EXPECT_EQ(placement_of(metadata, {0, 1}).under_replicated, 2);
}

TEST(PlacementTest, AStatusFromBeforeAChangeOfBrokersIsNotBalanced) {
    kafka::BalanceStatus status;
    status.state = kafka::BalanceStatus::balanced;
    status.brokers = {{.id = 0, .state = "active", .replicas = 2},
                      {.id = 1, .state = "active", .replicas = 2}};
    EXPECT_TRUE(is_balanced(status, {0, 1}));
    EXPECT_FALSE(is_balanced(status, {0, 1, 2}));
    EXPECT_FALSE(is_balanced(status, {0}));
    status.brokers[1] = {.id = 1, .state = "dead"};
    EXPECT_TRUE(is_balanced(status, {0}));
    status.state = kafka::BalanceStatus::waiting;
    EXPECT_FALSE(is_balanced(status, {0}));
}

}  // namespace
}  // namespace lab

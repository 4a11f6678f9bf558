#include "cli/lab/cluster/reassignment.h"

#include <gtest/gtest.h>

namespace lab {
namespace {

using Ids = std::vector<int32_t>;

TEST(ReassignmentTest, APartitionLeavesItsLeaderAndComesBackToIt) {
    const std::vector<PartitionState> partitions{{.leader = 1, .replicas = {1, 2, 0}},
                                                 {.leader = 2, .replicas = {1, 2, 0}}};
    const auto trip = plan_round_trip(2, {0, 1, 2}, partitions);
    ASSERT_TRUE(trip.ok()) << trip.status();
    EXPECT_EQ(trip->partition, 1U);
    EXPECT_EQ(trip->away, (Ids{1, 0}));
    EXPECT_EQ(trip->back, (Ids{2, 1, 0}));
}

TEST(ReassignmentTest, TheOnlyReplicaGoesToAnotherBroker) {
    const std::vector<PartitionState> partitions{{.leader = 1, .replicas = {1}}};
    const auto trip = plan_round_trip(1, {0, 1, 2}, partitions);
    ASSERT_TRUE(trip.ok()) << trip.status();
    EXPECT_EQ(trip->away, Ids{0});
    EXPECT_EQ(trip->back, Ids{1});
    EXPECT_FALSE(plan_round_trip(0, {0, 1, 2}, partitions).ok()) << "nothing lies there";
    EXPECT_FALSE(plan_round_trip(1, {1}, partitions).ok()) << "there is no other";
}

TEST(ReassignmentTest, AMoveIsSettledOnceAllReplicasAreInSync) {
    const PartitionState state{.leader = 2, .replicas = {2, 1}, .in_sync = {1, 2}};
    EXPECT_TRUE(has_settled_on(state, {1, 2}));
    EXPECT_FALSE(has_settled_on(state, {0, 1, 2}));
    EXPECT_FALSE(has_settled_on({.leader = 2, .replicas = {2, 1}, .in_sync = {2}}, {2, 1}));
}

}  // namespace
}  // namespace lab

#include "lab/cluster/reassignment.h"

#include <gtest/gtest.h>

namespace cli::trial {
namespace {

using Ids = std::vector<int32_t>;

TEST(ReassignmentTest, APartitionLeavesItsLeaderAndComesBackToIt) {
    const std::vector<Told> partitions{{.leader = 1, .replicas = {1, 2, 0}},
                                       {.leader = 2, .replicas = {1, 2, 0}}};
    const auto visit = visit_of(2, {0, 1, 2}, partitions);
    ASSERT_TRUE(visit.ok()) << visit.status();
    EXPECT_EQ(visit->partition, 1U);
    EXPECT_EQ(visit->away, (Ids{1, 0}));
    EXPECT_EQ(visit->back, (Ids{2, 1, 0}));
}

TEST(ReassignmentTest, TheOnlyReplicaGoesToAnotherBroker) {
    const std::vector<Told> partitions{{.leader = 1, .replicas = {1}}};
    const auto visit = visit_of(1, {0, 1, 2}, partitions);
    ASSERT_TRUE(visit.ok()) << visit.status();
    EXPECT_EQ(visit->away, Ids{0});
    EXPECT_EQ(visit->back, Ids{1});
    EXPECT_FALSE(visit_of(0, {0, 1, 2}, partitions).ok()) << "nothing lies there";
    EXPECT_FALSE(visit_of(1, {1}, partitions).ok()) << "there is no other";
}

TEST(ReassignmentTest, ItLiesThereOnceAllAreInSync) {
    const Told told{.leader = 2, .replicas = {2, 1}, .in_sync = {1, 2}};
    EXPECT_TRUE(lies_on(told, {1, 2}));
    EXPECT_FALSE(lies_on(told, {0, 1, 2}));
    EXPECT_FALSE(lies_on({.leader = 2, .replicas = {2, 1}, .in_sync = {2}}, {2, 1}));
}

}  // namespace
}  // namespace cli::trial

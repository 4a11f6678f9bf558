#include "common/metadata/restart_rule.h"

#include <gtest/gtest.h>

namespace metadata {
namespace {

using IntIds = std::vector<int>;

TEST(RestartRule, BlocksWhereTooFewWouldBeInSync) {
    EXPECT_EQ(restart_of(1, IntIds{0, 1, 2}, IntIds{0, 1, 2}, 2), Restart::harmless);
    EXPECT_EQ(restart_of(1, IntIds{0, 1, 2}, IntIds{0, 1}, 2), Restart::blocked);
    EXPECT_EQ(restart_of(1, IntIds{0, 1, 2}, IntIds{1}, 1), Restart::blocked)
        << "nobody could lead";
    EXPECT_EQ(restart_of(1, IntIds{0, 1}, IntIds{0, 1}, 1), Restart::harmless);
}

TEST(RestartRule, NoMoreAreNeededThanThereAreReplicas) {
    EXPECT_EQ(restart_of(1, IntIds{0, 1}, IntIds{0, 1}, 3), Restart::blocked);
    EXPECT_EQ(restart_of(1, IntIds{0, 1, 2}, IntIds{0, 1, 2}, 0), Restart::harmless);
}

TEST(RestartRule, WhoIsOutOfSyncIsNoLoss) {
    EXPECT_EQ(restart_of(1, IntIds{0, 1, 2}, IntIds{0}, 2), Restart::harmless);
    EXPECT_EQ(restart_of(1, IntIds{0, 2}, IntIds{0}, 2), Restart::harmless) << "it has no replica";
}

TEST(RestartRule, AnOnlyReplicaIsNotWaitedFor) {
    EXPECT_EQ(restart_of(1, IntIds{1}, IntIds{1}, 1), Restart::unreplicated);
    EXPECT_EQ(restart_of(1, IntIds{1}, IntIds{}, 1), Restart::unreplicated);
    EXPECT_EQ(restart_of(1, IntIds{0}, IntIds{0}, 1), Restart::harmless);
}

}  // namespace
}  // namespace metadata

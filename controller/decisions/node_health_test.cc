#include "controller/decisions/node_health.h"

#include <gtest/gtest.h>

namespace controller {
namespace {

TEST(NodeHealthTest, ABrokerIsComparedWithTheMedianOfTheOthers) {
    NodeHealth health(1500);
    health.report_sync_time({0}, 1000, 0);
    EXPECT_EQ(health.peer_sync_ms({0}, 0), std::nullopt);
    health.report_sync_time({1}, 4, 0);
    health.report_sync_time({2}, 6, 0);
    EXPECT_EQ(health.peer_sync_ms({0}, 0), 6);
    EXPECT_EQ(health.peer_sync_ms({1}, 0), 1000) << "one fast peer of two is not enough";
    health.report_sync_time({3}, 900, 0);
    EXPECT_EQ(health.peer_sync_ms({0}, 0), 6);
}

TEST(NodeHealthTest, SilentAndIdleBrokersAreNoPeers) {
    NodeHealth health(1500);
    health.report_sync_time({1}, 4, 0);
    health.report_sync_time({2}, 6, 1000);
    health.report_sync_time({2}, -1, 1000);
    EXPECT_EQ(health.peer_sync_ms({0}, 1500), 4);
    EXPECT_EQ(health.peer_sync_ms({0}, 1501), std::nullopt);
}

TEST(NodeHealthTest, ADegradationLastsUntilTheNextReportOrItsExpiry) {
    NodeHealth health(1500);
    const kafka::Degradation slow{.cause = kafka::Degradation::slow_disk};
    health.report({2}, {slow}, 0);
    health.report({1}, {slow}, 0);
    ASSERT_EQ(health.degradations(0).size(), 2u);
    health.report({1}, {}, 0);
    ASSERT_EQ(health.degradations(10'000).size(), 1u);
    EXPECT_EQ(health.degradations(10'000)[0].node_id, 2);
    EXPECT_TRUE(health.degradations(10'001).empty());
}

TEST(NodeHealthTest, BlockedQueuesAreSortedAcrossBrokersAndExpire) {
    NodeHealth health(1500);
    const kafka::BlockedQueue first{"a", "jobs", 0, "why"}, second{"b", "jobs", 0, "why"};
    health.report_blocked({1}, {second}, 0);
    health.report_blocked({2}, {first}, 1);
    EXPECT_EQ(health.blocked_queues(10'000), (std::vector{first, second}));
    EXPECT_EQ(health.blocked_queues(10'001), std::vector{first});
}

}  // namespace
}  // namespace controller

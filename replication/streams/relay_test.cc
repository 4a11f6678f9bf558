#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <set>

#include "common/base/logged_text.h"
#include "replication/streams/outage_log.h"
#include "replication/streams/route.h"
#include "replication/streams/test_broker.h"

// Brokers whose shard counts would need too many streams.
namespace replication::streams {
namespace {

constexpr base::BrokerId kLeader{1};
constexpr int32_t kAllPairs = 5 * 6;

size_t count_streams(uint32_t follower_shards, uint32_t leader_shards) {
    std::set<Route> routes;
    for (uint32_t i = 0; i < follower_shards * leader_shards; ++i)
        routes.insert(route_of(TestBroker::partition(static_cast<int32_t>(i)), follower_shards,
                               kLeader, leader_shards));
    return routes.size();
}

TEST(RouteTest, StreamsGrowLinearlyWithShards) {
    for (uint32_t follower = 1; follower <= 24; ++follower)
        for (uint32_t leader = 1; leader <= 24; ++leader)
            EXPECT_LE(count_streams(follower, leader), 4 * std::max(follower, leader));
    EXPECT_EQ(count_streams(16, 16), 16);
    EXPECT_EQ(count_streams(64, 63), 63);
}

TEST(RouteTest, CommonShardCountsNeedNoRelay) {
    for (const auto& [follower, leader] : {std::pair(7u, 7u), {64, 2}, {2, 64}, {16, 24}, {3, 4}})
        for (int32_t i = 0; i < 200; ++i) {
            const auto id = TestBroker::partition(i);
            ASSERT_EQ(route_of(id, follower, kLeader, leader).follower_shard,
                      Partitions::shard_of(id, follower));
        }
}

TEST(RelayTest, EveryPartitionIsReplicatedInBothDirections) {
    TestBroker a(1, 5), b(2, 6);
    set_up({&a, &b}, kAllPairs);
    for (int i = 0; i < kAllPairs; ++i) a.append(i, 1000, 3);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, kAllPairs); }));
    for (int i = 0; i < kAllPairs; ++i) {
        for (auto* broker : {&a, &b}) broker->assign(i, b.id(), 2, {a.id(), b.id()});
        b.append(i, 1000, 3);
    }
    EXPECT_TRUE(soon([&] { return in_step({&b, &a}, kAllPairs); }));
    EXPECT_EQ(a.end(kAllPairs - 1), 6);
}

TEST(RelayTest, ALeaderReturnsWithAnotherShardCount) {
    TestBroker b(2, 6);
    int epoch = 0;
    for (const size_t shards : {5, 2, 7}) {
        {
            TestBroker a(1, shards);
            set_up({&a, &b}, kAllPairs, ++epoch);
            for (int i = 0; i < kAllPairs; ++i) a.append(i, 100, 2);
            EXPECT_TRUE(soon([&] { return in_step({&a, &b}, kAllPairs); })) << shards;
        }
        for (int i = 0; i < kAllPairs; ++i) EXPECT_TRUE(soon([&] { return !b.following(i); }));
    }
}

TEST(RelayTest, AStalledShardPausesTheStreamThatRelaysToIt) {
    auto options = TestBroker::quick();
    options.max_relayed_bytes = 1000;
    TestBroker a(1, 5), b(2, 6, options);
    set_up({&a, &b}, kAllPairs);
    const int32_t direct = 28, relayed = 3;
    const Route route = route_of(TestBroker::partition(direct), 6, a.id(), 5);
    ASSERT_EQ(route, route_of(TestBroker::partition(relayed), 6, a.id(), 5));
    ASSERT_EQ(route.follower_shard, Partitions::shard_of(TestBroker::partition(direct), 6));
    ASSERT_TRUE(soon([&] { return b.following(direct) && b.following(relayed); }));

    std::promise<void> resume;
    b.at(relayed, [&](Partition& p) {
        p.shard().post([resumed = resume.get_future()] { resumed.wait(); });
    });
    a.append(relayed, 2000);
    const bool stopped_receiving = soon([&] {
        a.append(direct, 100);
        std::this_thread::sleep_for(50ms);
        return b.end(direct) + 5 < a.end(direct);
    });
    resume.set_value();
    EXPECT_TRUE(stopped_receiving);
    EXPECT_TRUE(soon([&] { return in_step({&a, &b}, kAllPairs); }));
}

TEST(OutageLogTest, AllStreamsToALeaderShareTheirLines) {
    const base::LoggedText logged;
    const auto lines = [&] { return std::ranges::count(logged.text(), '\n'); };
    OutageLog log;
    log.connected(kLeader);
    for (int stream = 0; stream < 3; ++stream) log.failed(kLeader, "refused");
    EXPECT_EQ(lines(), 1);
    log.failed({2}, "refused");
    for (int stream = 0; stream < 3; ++stream) log.connected(kLeader);
    EXPECT_EQ(lines(), 3);
    EXPECT_THAT(logged.text(), ::testing::HasSubstr("leader 1 restored"));
    log.failed(kLeader, "refused");
    EXPECT_EQ(lines(), 4) << "a new outage";
}

}  // namespace
}  // namespace replication::streams

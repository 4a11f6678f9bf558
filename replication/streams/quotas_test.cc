#include "replication/streams/quotas.h"

#include <gtest/gtest.h>

namespace replication::streams {
namespace {

using base::BrokerId;

const base::TopicPartition kOrders{{1, 1}, 0};
const base::TopicPartition kPayments{{1, 1}, 1};
constexpr BrokerId kTwo{2};
constexpr BrokerId kThree{3};

/// Bytes that go in ten seconds, a hundred at a time to one after another.
int64_t sent(Quotas& quotas, const base::TopicPartition& id, const std::vector<BrokerId>& to) {
    int64_t bytes = 0;
    for (base::InstantMs now = 100'000; now < 110'000; ++now)
        for (const BrokerId follower : to)
            if (quotas.wait_ms(id, follower, now) == 0) {
                quotas.spend(id, follower, 100, now);
                bytes += 100;
            }
    return bytes;
}

TEST(QuotasTest, HoldOnlyWhatIsNamed) {
    Quotas quotas;
    EXPECT_FALSE(quotas.hold(kOrders, kTwo));
    quotas.set({.rate = 1000,
                .follower_rates = {{kTwo, 500}},
                .partitions = {{kOrders, {.leader = true, .followers = {}}},
                               {kPayments, {.leader = false, .followers = {kTwo}}}}},
               0);
    EXPECT_TRUE(quotas.hold(kOrders, kTwo));
    EXPECT_TRUE(quotas.hold(kOrders, kThree)) << "whoever gets it";
    EXPECT_TRUE(quotas.hold(kPayments, kTwo));
    EXPECT_FALSE(quotas.hold(kPayments, kThree));
    EXPECT_EQ(quotas.rate(kOrders, kTwo), 1000);
    EXPECT_EQ(quotas.rate(kPayments, kTwo), 500);
    EXPECT_EQ(sent(quotas, kPayments, {kThree}), 1'000'000) << "all that was asked for";
    quotas.set({}, 200'000);
    EXPECT_FALSE(quotas.hold(kOrders, kTwo));
    EXPECT_EQ(quotas.wait_ms(kOrders, kTwo, 200'000), 0);
}

TEST(QuotasTest, NamesWithoutARateHoldNothing) {
    Quotas quotas;
    quotas.set({.follower_rates = {{kTwo, INT64_MAX}},
                .partitions = {{kOrders, {.leader = true, .followers = {kTwo}}}}},
               0);
    EXPECT_FALSE(quotas.hold(kOrders, kTwo));
    EXPECT_EQ(quotas.wait_ms(kOrders, kTwo, 1), 0);
}

TEST(QuotasTest, ALeadersRateIsForAllFollowersTogether) {
    Quotas quotas;
    quotas.set({.rate = 1000,
                .follower_rates = {},
                .partitions = {{kOrders, {.leader = true, .followers = {}}}}},
               0);
    const auto bytes = sent(quotas, kOrders, {kTwo, kThree});
    EXPECT_GE(bytes, 10'000);
    EXPECT_LE(bytes, 11'300) << "and what a second allows at once";
}

TEST(QuotasTest, TheLowerRateCounts) {
    for (const auto& [leader, follower] : {std::pair(1000, 5000), std::pair(5000, 1000)}) {
        Quotas quotas;
        quotas.set({.rate = leader,
                    .follower_rates = {{kTwo, follower}},
                    .partitions = {{kOrders, {.leader = true, .followers = {kTwo}}}}},
                   0);
        const auto bytes = sent(quotas, kOrders, {kTwo});
        EXPECT_GE(bytes, 10'000);
        EXPECT_LE(bytes, 11'300);
    }
}

TEST(QuotasTest, ARateOfNothingIsTheLeastThereIs) {
    Quotas quotas;
    quotas.set({.rate = 0,
                .follower_rates = {},
                .partitions = {{kOrders, {.leader = true, .followers = {}}}}},
               0);
    EXPECT_TRUE(quotas.hold(kOrders, kTwo));
    EXPECT_EQ(sent(quotas, kOrders, {kTwo}), 100);
}

}  // namespace
}  // namespace replication::streams

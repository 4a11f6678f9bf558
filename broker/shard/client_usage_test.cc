#include "broker/shard/client_usage.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

using rights::Quota;

constexpr auto produced = Quota::producer_byte_rate;
constexpr base::InstantMs start = 1'000'000;

TEST(ClientUsage, IsSharedByTheClientsOfOneQuota) {
    ClientUsage usage{rights::Windows{}};
    const rights::Quotas::Limit per_user{.limit = 100, .by_user = true, .by_client_id = false};
    EXPECT_EQ(usage.spend(produced, per_user, {"ann", "app-1"}, 900, start), 0);
    EXPECT_GT(usage.spend(produced, per_user, {"ann", "app-2"}, 900, start), 0);
    EXPECT_EQ(usage.spend(produced, per_user, {"bob", "app-1"}, 900, start), 0);
    EXPECT_EQ(usage.spend(Quota::consumer_byte_rate, per_user, {"ann", "app-1"}, 900, start), 0);
}

TEST(ClientUsage, IsPerClientIdIfTheQuotaIs) {
    ClientUsage usage{rights::Windows{}};
    const rights::Quotas::Limit per_both{.limit = 100, .by_user = true, .by_client_id = true};
    EXPECT_EQ(usage.spend(produced, per_both, {"ann", "app-1"}, 900, start), 0);
    EXPECT_EQ(usage.spend(produced, per_both, {"ann", "app-2"}, 900, start), 0);
    EXPECT_GT(usage.spend(produced, per_both, {"ann", "app-2"}, 900, start), 0);
}

TEST(ClientUsage, DistinguishesLongClientIds) {
    ClientUsage usage{rights::Windows{}};
    const rights::Quotas::Limit per_client_id{.limit = 100, .by_user = false, .by_client_id = true};
    const std::string id(30'000, 'x');
    EXPECT_EQ(usage.spend(produced, per_client_id, {"ann", id + "1"}, 900, start), 0);
    EXPECT_EQ(usage.spend(produced, per_client_id, {"ann", id + "2"}, 900, start), 0);
    EXPECT_GT(usage.spend(produced, per_client_id, {"ann", id + "2"}, 900, start), 0);
}

TEST(ClientUsage, APauseOutlastsTheWindowsButNotItsQuota) {
    ClientUsage usage{rights::Windows{}};
    rights::Quotas::Limit per_user{.limit = 100, .by_user = true, .by_client_id = false};
    EXPECT_EQ(usage.pause_left_ms(produced, per_user, {"ann", ""}, start), 0);
    EXPECT_EQ(usage.spend(produced, per_user, {"ann", ""}, 10'000, start), 90'000);
    EXPECT_EQ(usage.pause_left_ms(produced, per_user, {"ann", ""}, start + 60'000), 30'000);
    EXPECT_EQ(usage.pause_left_ms(produced, per_user, {"ann", ""}, start + 90'001), 0);
    EXPECT_EQ(usage.pause_left_ms(produced, per_user, {"bob", ""}, start), 0);
    per_user.limit = 1'000'000;
    EXPECT_EQ(usage.pause_left_ms(produced, per_user, {"ann", ""}, start), 0);
}

TEST(ClientUsage, EvictsIdleClientsAboveTheThreshold) {
    ClientUsage usage{rights::Windows{}};
    const rights::Quotas::Limit per_client_id{.limit = 100, .by_user = false, .by_client_id = true};
    for (size_t i = 0; i < ClientUsage::eviction_threshold; ++i)
        usage.spend(produced, per_client_id, {"ann", std::to_string(i)}, 1, start);
    usage.spend(produced, per_client_id, {"ann", "one more"}, 1, start + 60'000);
    EXPECT_EQ(usage.size(), 1u);
}

}  // namespace
}  // namespace broker

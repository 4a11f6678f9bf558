#include "common/security/rights/quotas.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace rights {
namespace {

constexpr auto produce = Quota::producer_byte_rate;

TEST(Quotas, HaveKafkasNames) {
    for (int i = 0; i < 5; ++i)
        EXPECT_EQ(quota(name(static_cast<Quota>(i))), static_cast<Quota>(i));
    EXPECT_EQ(name(Quota::controller_mutation_rate), "controller_mutation_rate");
    EXPECT_EQ(quota("leader.replication.throttled.rate"), std::nullopt);
}

TEST(Quotas, WithoutOneThereIsNoLimit) {
    Quotas quotas;
    EXPECT_EQ(quotas.of_client(produce, "ann", "app"), std::nullopt);
    quotas.set(produce, {.user = "bob"}, 1);
    quotas.set(Quota::consumer_byte_rate, {.user = "ann"}, 1);
    EXPECT_EQ(quotas.of_client(produce, "ann", "app"), std::nullopt);
}

TEST(Quotas, TheMostSpecificApplies) {
    // In order of precedence, each with the key by which usage is tracked.
    struct Row {
        QuotaEntity entity;
        bool by_user;
        bool by_client_id;
    };
    const std::vector<Row> rows = {
        {{.user = "ann", .client_id = "app"}, true, true},
        {{.user = "ann", .client_id = ""}, true, true},
        {{.user = "ann"}, true, false},
        {{.user = "", .client_id = "app"}, true, true},
        {{.user = "", .client_id = ""}, true, true},
        {{.user = ""}, true, false},
        {{.client_id = "app"}, false, true},
        {{.client_id = ""}, false, true},
    };
    Quotas quotas;
    for (size_t i = 0; i < rows.size(); ++i)
        quotas.set(produce, rows[i].entity, static_cast<double>(i + 1));
    for (size_t i = 0; i < rows.size(); ++i) {
        const Quotas::Limit expected{static_cast<double>(i + 1), rows[i].by_user,
                                     rows[i].by_client_id};
        EXPECT_EQ(quotas.of_client(produce, "ann", "app"), expected) << i;
        quotas.set(produce, rows[i].entity, std::nullopt);
    }
    EXPECT_EQ(quotas.of_client(produce, "ann", "app"), std::nullopt);
}

// KAFKA-9658, KAFKA-9980, KAFKA-10458.
TEST(Quotas, AChangedDefaultAppliesToUsersWithoutTheirOwn) {
    Quotas quotas;
    quotas.set(produce, {.user = ""}, 10);
    quotas.set(produce, {.user = "ann"}, 20);
    EXPECT_EQ(quotas.of_client(produce, "ann", "app")->limit, 20);
    EXPECT_EQ(quotas.of_client(produce, "bob", "app")->limit, 10);
    quotas.set(produce, {.user = ""}, 30);
    quotas.set(produce, {.user = "ann"}, std::nullopt);
    EXPECT_EQ(quotas.of_client(produce, "ann", "app")->limit, 30);
}

TEST(Quotas, AddressesHaveTheirOwn) {
    Quotas quotas;
    EXPECT_EQ(quotas.of_address("10.0.0.1"), std::nullopt);
    quotas.set(Quota::connection_creation_rate, {.ip = ""}, 5);
    quotas.set(Quota::connection_creation_rate, {.ip = "10.0.0.1"}, 50);
    EXPECT_EQ(quotas.of_address("10.0.0.1"), 50);
    EXPECT_EQ(quotas.of_address("10.0.0.2"), 5);
}

}  // namespace
}  // namespace rights

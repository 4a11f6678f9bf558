#include "common/kafka/rights.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <memory>

#include "common/security/rights/authorizer.h"

namespace kafka {
namespace {

using rights::Operation;
using rights::Permission;
using rights::ResourceType;

constexpr rights::Client ann{"User:ann", "10.0.0.1"};

rights::Authorizer allowing(Operation operation, ResourceType type, std::string name) {
    return {{},
            std::make_shared<const rights::Acls>(rights::Acls{}.with(
                {{{type, std::move(name)}, "User:ann", "*", operation, Permission::allow}}))};
}

// Every supported API has a row, and every row belongs to a supported API.
TEST(Rights, AreThoseOfTheServedApis) {
    for (const Api& api : apis)
        EXPECT_TRUE(std::ranges::any_of(api_rights, [&](const ApiRight& row) {
            return row.api == api.key;
        })) << api.name;
    for (const ApiRight& row : api_rights)
        EXPECT_NE(find_api(static_cast<int16_t>(row.api)), nullptr) << api_of(row.api).name;
}

TEST(Rights, AreNamedOnceForEachOperationAndResource) {
    for (auto row = api_rights.begin(); row != api_rights.end(); ++row)
        EXPECT_TRUE(std::none_of(api_rights.begin(), row, [&](const ApiRight& other) {
            return other.api == row->api && other.right.operation == row->right.operation &&
                   other.right.on == row->right.on;
        })) << api_of(row->api).name;
}

TEST(Rights, AreNotNeededToLogInOrToRenewOrExpireAToken) {
    constexpr std::array open{ApiKey::api_versions, ApiKey::sasl_handshake,
                              ApiKey::sasl_authenticate, ApiKey::renew_delegation_token,
                              ApiKey::expire_delegation_token};
    for (const ApiRight& row : api_rights)
        EXPECT_EQ(row.right == Right{}, std::ranges::count(open, row.api) > 0)
            << api_of(row.api).name;
}

TEST(Rights, DetermineTheErrorForADeniedClient) {
    constexpr Right write = right(ApiKey::produce, Operation::write, ResourceType::topic);
    const auto authorizer = allowing(Operation::write, ResourceType::topic, "orders");
    EXPECT_TRUE(decide(authorizer, ann, write, "orders").allowed);
    const auto refused = decide(authorizer, ann, write, "audit");
    EXPECT_FALSE(refused.allowed);
    EXPECT_EQ(refusal(write, refused), ErrorCode::topic_authorization_failed);
    // A follower also gets the error for each partition.
    EXPECT_EQ(right(ApiKey::fetch, Operation::cluster_action, ResourceType::cluster).refusal,
              ErrorCode::topic_authorization_failed);
}

TEST(Rights, TheClusterMayBeEnough) {
    constexpr Right create = right(ApiKey::create_topics, Operation::create, ResourceType::topic);
    EXPECT_TRUE(decide(allowing(Operation::create, ResourceType::cluster, "kafka-cluster"), ann,
                       create, "orders")
                    .allowed);
    EXPECT_TRUE(
        decide(allowing(Operation::create, ResourceType::topic, "orders"), ann, create, "orders")
            .allowed);
    EXPECT_FALSE(
        decide(allowing(Operation::create, ResourceType::topic, "orders"), ann, create, "audit")
            .allowed);
}

// A broker's configs are requested by broker id.
TEST(Rights, ToABrokerAreCheckedOnTheCluster) {
    constexpr Right describe =
        right(ApiKey::describe_configs, Operation::describe_configs, ResourceType::cluster);
    EXPECT_TRUE(
        decide(allowing(Operation::describe_configs, ResourceType::cluster, "kafka-cluster"), ann,
               describe, "1")
            .allowed);
    const rights::Authorizer closed({.super_users = {}, .allow_if_no_acl = true},
                                    std::make_shared<const rights::Acls>(rights::Acls{}.with(
                                        {{{ResourceType::cluster, "kafka-cluster"},
                                          "User:ann",
                                          "*",
                                          Operation::all,
                                          Permission::deny}})));
    EXPECT_FALSE(decide(closed, ann, describe, "1").allowed);
}

// KIP-679: write access to any topic is enough to get an id for an idempotent producer.
TEST(Rights, AProducerWithoutAnIdNeedsOneTopic) {
    constexpr Right init = right(ApiKey::init_producer_id, Operation::write, ResourceType::topic);
    EXPECT_TRUE(
        decide(allowing(Operation::write, ResourceType::topic, "orders"), ann, init, {}).allowed);
    EXPECT_TRUE(
        decide(allowing(Operation::idempotent_write, ResourceType::cluster, "kafka-cluster"), ann,
               init, {})
            .allowed);
    const auto refused = decide(allowing(Operation::read, ResourceType::topic, "*"), ann, init, {});
    EXPECT_FALSE(refused.allowed);
    EXPECT_EQ(refusal(init, refused), ErrorCode::cluster_authorization_failed);
}

// KAFKA-13649.
TEST(Rights, ClientsTryAgainUntilAclsAreLoaded) {
    const rights::Authorizer loading({}, nullptr);
    for (const ApiRight& row : api_rights) {
        if (row.right == Right{}) continue;
        const auto decision = decide(loading, ann, row.right, "orders");
        EXPECT_FALSE(decision.allowed);
        EXPECT_TRUE(retriable(refusal(row.right, decision))) << api_of(row.api).name;
    }
}

}  // namespace
}  // namespace kafka

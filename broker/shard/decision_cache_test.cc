#include "broker/shard/decision_cache.h"

#include <gtest/gtest.h>

#include <memory>

namespace broker {
namespace {

using rights::Operation;
using rights::ResourceType;

constexpr auto to_write =
    kafka::right(kafka::ApiKey::produce, Operation::write, ResourceType::topic);
constexpr rights::Client ann{"User:ann", "10.0.0.1"};

std::shared_ptr<const rights::Acls> allowing(const std::string& topic) {
    return std::make_shared<const rights::Acls>(rights::Acls{}.with({{{ResourceType::topic, topic},
                                                                      "User:ann",
                                                                      "10.0.0.1",
                                                                      Operation::write,
                                                                      rights::Permission::allow}}));
}

TEST(DecisionCache, KeepsDecisionsUntilCleared) {
    rights::Authorizer authorizer({}, allowing("orders"));
    DecisionCache decisions;
    EXPECT_TRUE(decisions.decide(authorizer, ann, to_write, "orders").allowed);
    EXPECT_FALSE(decisions.decide(authorizer, ann, to_write, "audit").allowed);
    EXPECT_EQ(decisions.size(), 2);
    const auto others = allowing("audit");
    authorizer.use(others);
    EXPECT_TRUE(decisions.decide(authorizer, ann, to_write, "orders").allowed) << "it is known";
    decisions.clear();
    EXPECT_FALSE(decisions.decide(authorizer, ann, to_write, "orders").allowed);
    EXPECT_TRUE(decisions.decide(authorizer, ann, to_write, "audit").allowed);
}

TEST(DecisionCache, IsKeyedByClientAndRight) {
    const rights::Authorizer authorizer({}, allowing("orders"));
    DecisionCache decisions;
    EXPECT_TRUE(decisions.decide(authorizer, ann, to_write, "orders").allowed);
    const auto refused = [&](const rights::Client& client, const kafka::Right& right) {
        return !decisions.decide(authorizer, client, right, "orders").allowed;
    };
    EXPECT_TRUE(refused({"User:bob", "10.0.0.1"}, to_write));
    EXPECT_TRUE(refused({"User:ann", "10.0.0.2"}, to_write));
    EXPECT_TRUE(
        refused(ann, kafka::right(kafka::ApiKey::fetch, Operation::read, ResourceType::topic)));
}

TEST(DecisionCache, KeepsNothingWhileNoAclsAreLoaded) {
    rights::Authorizer authorizer({}, nullptr);
    DecisionCache decisions;
    EXPECT_FALSE(decisions.decide(authorizer, ann, to_write, "orders").allowed);
    authorizer.use(allowing("orders"));
    EXPECT_TRUE(decisions.decide(authorizer, ann, to_write, "orders").allowed);
}

TEST(DecisionCache, IsBoundedInEntries) {
    const rights::Authorizer authorizer({}, allowing("orders"));
    DecisionCache decisions;
    for (size_t i = 0; i < DecisionCache::max_entries + 10; ++i)
        decisions.decide(authorizer, ann, to_write, std::to_string(i));
    EXPECT_LE(decisions.size(), DecisionCache::max_entries);
}

TEST(DecisionCache, IsBoundedInBytes) {
    const rights::Authorizer authorizer({}, allowing("orders"));
    const std::string name(32'000, 'x');
    DecisionCache decisions;
    for (size_t i = 0; i < 300; ++i) {
        decisions.decide(authorizer, ann, to_write, name + std::to_string(i));
        ASSERT_LE(decisions.size() * name.size(), DecisionCache::max_bytes);
    }
}

}  // namespace
}  // namespace broker

#include "common/security/rights/authorizer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <random>
#include <string>
#include <vector>

namespace rights {
namespace {

constexpr auto topic = ResourceType::topic;
constexpr auto literal = PatternType::literal;
constexpr auto prefixed = PatternType::prefixed;
constexpr auto allow = Permission::allow;
constexpr auto deny = Permission::deny;
constexpr Client ann{"User:ann", "10.0.0.1"};

struct Rule {
    Permission permission;
    Operation operation;
    std::string name;
    PatternType kind = literal;
    std::string principal = "User:ann";
    std::string host = "*";
};

Authorizer with(const std::vector<Rule>& rules, Authorizer::Settings settings = {}) {
    std::vector<Acl> acls;
    for (const Rule& r : rules)
        acls.push_back({{topic, r.name, r.kind}, r.principal, r.host, r.operation, r.permission});
    return {std::move(settings), std::make_shared<const Acls>(Acls{}.with(std::move(acls)))};
}

bool may(const Authorizer& authorizer, Operation operation, std::string_view name = "orders",
         const Client& client = ann) {
    return authorizer.decide(client, operation, topic, name).allowed;
}

TEST(Authorizer, DeniesWhatNoAclAllows) {
    EXPECT_FALSE(may(with({}), Operation::read));
    const Authorizer authorizer = with({{allow, Operation::read, "orders"}});
    EXPECT_TRUE(may(authorizer, Operation::read));
    EXPECT_FALSE(may(authorizer, Operation::write));
    EXPECT_FALSE(may(authorizer, Operation::read, "order"));
    EXPECT_FALSE(may(authorizer, Operation::read, "orders2"));
    EXPECT_FALSE(authorizer.decide(ann, Operation::read, ResourceType::group, "orders").allowed);
}

TEST(Authorizer, DenyTakesPrecedence) {
    for (const Rule& denying : {Rule{deny, Operation::read, "*"},
                                {deny, Operation::read, "orders"},
                                {deny, Operation::read, "o", prefixed},
                                {deny, Operation::all, "*", literal, "User:*"}}) {
        const Authorizer authorizer = with({{allow, Operation::all, "orders"},
                                            {allow, Operation::all, "ord", prefixed},
                                            {allow, Operation::all, "*"},
                                            denying});
        EXPECT_FALSE(may(authorizer, Operation::read)) << denying.name;
        EXPECT_EQ(authorizer.decide(ann, Operation::read, topic, "orders").acl()->pattern.name,
                  denying.name);
    }
}

TEST(Authorizer, AllowingImpliesDescribe) {
    for (const Operation operation :
         {Operation::read, Operation::write, Operation::remove, Operation::alter})
        EXPECT_TRUE(may(with({{allow, operation, "orders"}}), Operation::describe))
            << name(operation);
    for (const Operation operation : {Operation::create, Operation::alter_configs})
        EXPECT_FALSE(may(with({{allow, operation, "orders"}}), Operation::describe))
            << name(operation);
    EXPECT_TRUE(
        may(with({{allow, Operation::alter_configs, "orders"}}), Operation::describe_configs));
    EXPECT_FALSE(may(with({{allow, Operation::alter, "orders"}}), Operation::describe_configs));
}

TEST(Authorizer, DenyingImpliesNothing) {
    const Authorizer authorizer =
        with({{allow, Operation::all, "orders"}, {deny, Operation::read, "orders"}});
    EXPECT_FALSE(may(authorizer, Operation::read));
    EXPECT_TRUE(may(authorizer, Operation::describe));
    EXPECT_TRUE(may(authorizer, Operation::write));
}

// KAFKA-13697.
TEST(Authorizer, AllMatchesEveryOperation) {
    for (int code = 3; code <= 15; ++code) {
        const auto operation = static_cast<Operation>(code);
        EXPECT_TRUE(may(with({{allow, Operation::all, "orders"}}), operation)) << name(operation);
        EXPECT_FALSE(
            may(with({{allow, operation, "orders"}, {deny, Operation::all, "orders"}}), operation));
    }
}

// KAFKA-13698.
TEST(Authorizer, MatchesPrincipalsAndAddressesExactly) {
    const Authorizer authorizer =
        with({{allow, Operation::read, "orders", literal, "User:ann", "10.0.0.1"},
              {allow, Operation::write, "orders", literal, "User:*", "10.0.0.2"}});
    EXPECT_TRUE(may(authorizer, Operation::read));
    EXPECT_FALSE(may(authorizer, Operation::read, "orders", {"User:ann", "10.0.0.10"}));
    EXPECT_FALSE(may(authorizer, Operation::read, "orders", {"User:Ann", "10.0.0.1"}));
    EXPECT_FALSE(may(authorizer, Operation::read, "orders", {"Group:ann", "10.0.0.1"}));
    EXPECT_TRUE(may(authorizer, Operation::write, "orders", {"User:bob", "10.0.0.2"}));
    EXPECT_FALSE(may(authorizer, Operation::write));
    // Names don't support wildcards.
    EXPECT_FALSE(
        may(with({{allow, Operation::read, "orders", literal, "User:a*"}}), Operation::read));
}

// Java does not abbreviate zeros, so ACLs from Kafka spell out IPv6 addresses in full.
TEST(Authorizer, MatchesUnabbreviatedIpv6Addresses) {
    constexpr Client client{"User:ann", "2001:db8::a07"};
    for (const std::string host : {"2001:db8::a07", "2001:db8:0:0:0:0:0:a07"}) {
        const Authorizer authorizer =
            with({{allow, Operation::read, "orders"},
                  {deny, Operation::read, "orders", literal, "User:ann", host}});
        EXPECT_FALSE(may(authorizer, Operation::read, "orders", client)) << host;
        EXPECT_TRUE(may(authorizer, Operation::read, "orders", {"User:ann", "2001:db8::a08"}));
        EXPECT_TRUE(may(authorizer, Operation::read));
    }
}

TEST(Authorizer, MatchesAddressRanges) {
    const Authorizer authorizer =
        with({{allow, Operation::read, "orders", literal, "User:ann", "10.0.0.0/8"},
              {allow, Operation::read, "orders", literal, "User:ann", "fe80::/10"},
              {deny, Operation::read, "orders", literal, "User:*", "10.9.0.0/16"},
              {deny, Operation::read, "orders", literal, "User:*", "10.0.0.9"}});
    for (const char* host : {"10.0.0.1", "::ffff:10.0.0.1", "fe80::1%eth0"})
        EXPECT_TRUE(may(authorizer, Operation::read, "orders", {"User:ann", host})) << host;
    for (const char* host : {"11.0.0.1", "10.9.0.1", "::ffff:10.9.0.1", "::ffff:10.0.0.9", ""})
        EXPECT_FALSE(may(authorizer, Operation::read, "orders", {"User:ann", host})) << host;
}

TEST(Authorizer, AppliesTheAclsOfEveryGroup) {
    const Authorizer authorizer = with({{allow, Operation::read, "orders", literal, "Group:sales"},
                                        {allow, Operation::write, "orders"},
                                        {deny, Operation::all, "*", literal, "Group:interns"}},
                                       {.super_users = {"Group:ops"}});
    const auto member_may = [&](Operation operation, const std::vector<std::string>& groups) {
        const Client client{ann.principal, ann.host, groups};
        EXPECT_EQ(authorizer.decide_on_any(client, operation, topic).allowed,
                  may(authorizer, operation, "orders", client));
        return may(authorizer, operation, "orders", client);
    };
    EXPECT_FALSE(member_may(Operation::read, {}));
    EXPECT_TRUE(member_may(Operation::read, {"Group:other", "Group:sales"}));
    EXPECT_FALSE(member_may(Operation::read, {"Group:sales", "Group:interns"}));
    EXPECT_FALSE(member_may(Operation::write, {"Group:interns"})) << "over the user's own ALLOW";
    EXPECT_TRUE(member_may(Operation::alter, {"Group:interns", "Group:ops"})) << "a super user";
    EXPECT_FALSE(may(authorizer, Operation::read, "orders", {"User:Group:sales", ann.host}));
}

TEST(Authorizer, TheWildcardGroupIsEveryClientWithAGroup) {
    const Authorizer authorizer = with({{allow, Operation::write, "orders"},
                                        {deny, Operation::write, "orders", literal, "Group:*"}});
    const std::vector<std::string> groups{"Group:ops"};
    EXPECT_FALSE(may(authorizer, Operation::write, "orders", {ann.principal, ann.host, groups}));
    EXPECT_TRUE(may(authorizer, Operation::write, "orders", ann));
}

// KAFKA-14435: an ACL on one topic denied access to the others.
TEST(Authorizer, AllowsResourcesWithoutAclsIfConfigured) {
    const Authorizer::Settings open{.super_users = {}, .allow_if_no_acl = true};
    EXPECT_TRUE(may(with({}, open), Operation::read));
    EXPECT_TRUE(may(with({{allow, Operation::read, "audit"}}, open), Operation::read));
    for (const Rule& applies : {Rule{allow, Operation::write, "orders", literal, "User:bob"},
                                {allow, Operation::write, "ord", prefixed, "User:bob"},
                                {allow, Operation::write, "*", literal, "User:bob"}})
        EXPECT_FALSE(may(with({applies}, open), Operation::read)) << applies.name;
}

// KAFKA-13649.
TEST(Authorizer, LetsOnlySuperUsersInBeforeAclsAreLoaded) {
    const Authorizer authorizer({.super_users = {"User:admin"}, .allow_if_no_acl = true}, nullptr);
    EXPECT_TRUE(may(authorizer, Operation::alter, "orders", {"User:admin", "10.0.0.1"}));
    const Decision decision = authorizer.decide(ann, Operation::read, topic, "orders");
    EXPECT_FALSE(decision.allowed);
    EXPECT_EQ(decision.reason, Decision::Reason::not_loaded);
    EXPECT_EQ(authorizer.decide_on_any(ann, Operation::write, topic).reason,
              Decision::Reason::not_loaded);
}

TEST(Authorizer, NothingDeniesASuperUser) {
    const Authorizer authorizer = with({{deny, Operation::all, "*", literal, "User:*"}},
                                       {.super_users = {"User:ann"}, .allow_if_no_acl = false});
    EXPECT_TRUE(may(authorizer, Operation::read));
    EXPECT_TRUE(authorizer.decide_on_any(ann, Operation::write, topic).allowed);
    EXPECT_FALSE(may(authorizer, Operation::read, "orders", {"User:bob", "10.0.0.1"}));
}

TEST(Authorizer, ExplainsItsDecision) {
    const Authorizer authorizer = with({{allow, Operation::write, "ord", prefixed}},
                                       {.super_users = {"User:admin"}, .allow_if_no_acl = false});
    const auto error_of = [&](const Client& client, std::string_view name) {
        return to_string(authorizer.decide(client, Operation::describe, topic, name));
    };
    EXPECT_EQ(error_of(ann, "orders"),
              "(principal=User:ann, host=*, operation=WRITE, permissionType=ALLOW) for "
              "ResourcePattern(resourceType=TOPIC, name=ord, patternType=PREFIXED)");
    EXPECT_EQ(error_of({"User:bob", "::1"}, "orders"), "no ACL allows it");
    EXPECT_EQ(error_of(ann, "audit"), "no ACL applies to the resource");
    EXPECT_EQ(error_of({"User:admin", "::1"}, "audit"), "super user");
}

TEST(Authorizer, FindsOneTopicThatIsNotDenied) {
    const auto may_any = [](const std::vector<Rule>& rules, bool open = false) {
        return with(rules, {.super_users = {}, .allow_if_no_acl = open})
            .decide_on_any(ann, Operation::write, topic)
            .allowed;
    };
    const Rule one{allow, Operation::write, "orders"};
    const Rule some{allow, Operation::write, "ord", prefixed};
    EXPECT_FALSE(may_any({}));
    EXPECT_FALSE(may_any({{allow, Operation::read, "*"}}));
    EXPECT_TRUE(may_any({one}));
    EXPECT_FALSE(may_any({one, {deny, Operation::write, "orders"}}));
    EXPECT_FALSE(may_any({one, {deny, Operation::write, "orders", prefixed}}));
    EXPECT_FALSE(may_any({one, some, {deny, Operation::all, "or", prefixed}}));
    EXPECT_FALSE(may_any({one, some, {deny, Operation::write, "*", literal, "User:*"}}));
    // Other names with the prefix remain allowed.
    EXPECT_TRUE(may_any({some, {deny, Operation::write, "ord"}}));
    EXPECT_TRUE(may_any({some, {deny, Operation::write, "orders", prefixed}}));
    EXPECT_TRUE(may_any({{allow, Operation::write, "*"}, {deny, Operation::write, "o", prefixed}}));
    // Names without an ACL remain allowed, unless there is a wildcard ACL.
    EXPECT_TRUE(may_any({{deny, Operation::write, "orders"}}, true));
    EXPECT_FALSE(may_any({{allow, Operation::read, "*"}}, true));
}

TEST(Authorizer, ReportsAuthorizedOperationsLikeKafka) {
    EXPECT_EQ(operations_of(topic), 3576);
    EXPECT_EQ(operations_of(ResourceType::group), 3400);
    EXPECT_EQ(operations_of(ResourceType::cluster), 8096);
    const Authorizer authorizer = with({{allow, Operation::read, "orders"}},
                                       {.super_users = {"User:admin"}, .allow_if_no_acl = false});
    EXPECT_EQ(authorizer.allowed(ann, topic, "orders"),
              bit(Operation::read) | bit(Operation::describe));
    EXPECT_EQ(authorizer.allowed(ann, topic, "audit"), 0);
    EXPECT_EQ(authorizer.allowed({"User:admin", "::1"}, topic, "audit"), 3576);
}

TEST(Authorizer, ReadsSuperUsersAsNamesWithCommas) {
    EXPECT_EQ(*super_users(" User:CN=b1,O=x ;User:admin;;"),
              (Authorizer::Principals{"User:CN=b1,O=x", "User:admin"}));
    EXPECT_TRUE(super_users("")->empty());
    EXPECT_FALSE(super_users("User:admin;bob").ok());
}

/// A reference implementation of Authorizer that scans every ACL.
class NaiveAuthorizer {
  public:
    NaiveAuthorizer(std::vector<Acl> acls, bool open) : acls_(std::move(acls)), open_(open) {}

    bool may(const Client& client, Operation operation, std::string_view name) const {
        bool applies = false, allowed = false, denied = false;
        for (const Acl& acl : acls_) {
            if (acl.pattern.type != topic || !acl.pattern.covers(name)) continue;
            applies = true;
            allowed |= decides(acl, client, operation, allow);
            denied |= decides(acl, client, operation, deny);
        }
        return !denied && (allowed || (open_ && !applies));
    }

    bool may_any(const Client& client, Operation operation) const {
        const auto denied = [&](const Acl& wide) {
            return std::ranges::any_of(acls_, [&](const Acl& acl) {
                const Pattern& p = acl.pattern;
                return decides(acl, client, operation, deny) && p.type == topic &&
                       (p == wide.pattern || (p.kind == literal && p.name == "*") ||
                        (p.kind == prefixed && wide.pattern.name.starts_with(p.name) &&
                         (wide.pattern.name != "*" || wide.pattern.kind == prefixed)));
            });
        };
        const bool all_closed = std::ranges::any_of(acls_, [](const Acl& acl) {
            return acl.pattern == Pattern{topic, "*", literal};
        });
        return (open_ && !all_closed) || std::ranges::any_of(acls_, [&](const Acl& acl) {
                   return acl.pattern.type == topic && decides(acl, client, operation, allow) &&
                          !denied(acl);
               });
    }

  private:
    static bool decides(const Acl& acl, const Client& client, Operation requested, Permission as) {
        if (acl.permission != as) return false;
        if (acl.principal != client.principal && acl.principal != "User:*") return false;
        if (acl.host != client.host && acl.host != "*") return false;
        if (acl.operation == requested || acl.operation == Operation::all) return true;
        if (as == deny) return false;
        if (requested == Operation::describe)
            return acl.operation == Operation::read || acl.operation == Operation::write ||
                   acl.operation == Operation::remove || acl.operation == Operation::alter;
        return requested == Operation::describe_configs &&
               acl.operation == Operation::alter_configs;
    }

    std::vector<Acl> acls_;
    bool open_;
};

/// Generates names from a small alphabet, so that they are often prefixes of each other.
class Generator {
  public:
    explicit Generator(uint64_t seed) : random_(seed) {}

    size_t below(size_t n) { return random_() % n; }
    std::string name() {
        if (below(12) == 0) return "*";
        std::string out;
        for (size_t length = 1 + below(5); length > 0; --length) out += "ab*"[below(20) / 9];
        return out;
    }
    std::string principal() { return "User:" + std::string(1, "abc"[below(3)]); }
    std::string host() { return std::string(1, "12"[below(2)]); }
    Operation operation() { return static_cast<Operation>(3 + below(13)); }
    Acl acl() {
        return {
            {below(8) == 0 ? ResourceType::group : topic, name(), below(2) ? literal : prefixed},
            below(4) == 0 ? "User:*" : principal(),
            below(2) == 0 ? "*" : host(),
            below(4) == 0 ? Operation::all : operation(),
            below(4) == 0 ? deny : allow};
    }

  private:
    std::mt19937_64 random_;
};

TEST(Authorizer, DecidesAsANaiveOneDoes) {
    for (uint64_t seed = 1; seed <= 100; ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        Generator generator(seed);
        std::vector<Acl> all;
        Acls acls;
        const size_t size = generator.below(40);
        while (all.size() < size) {
            std::vector<Acl> some(1 + generator.below(4));
            for (Acl& acl : some) acl = generator.acl();
            acls = acls.with(some);
            all.insert(all.end(), some.begin(), some.end());
            if (generator.below(4) != 0) continue;
            const Acl removed = all[generator.below(all.size())];
            acls = acls.without({removed});
            std::erase(all, removed);
        }
        const bool open = generator.below(2) == 0;
        const NaiveAuthorizer naive(all, open);
        const Authorizer authorizer({.super_users = {}, .allow_if_no_acl = open},
                                    std::make_shared<const Acls>(std::move(acls)));
        for (int i = 0; i < 100; ++i) {
            const std::string principal = generator.principal(), host = generator.host(),
                              name = generator.name();
            const Client client{principal, host};
            const Operation operation = generator.operation();
            const Decision decision = authorizer.decide(client, operation, topic, name);
            ASSERT_EQ(decision.allowed, naive.may(client, operation, name))
                << principal << " from " << host << ": " << rights::name(operation) << " on "
                << name << ": " << to_string(decision);
            if (const auto acl = decision.acl()) {
                ASSERT_NE(std::ranges::find(all, *acl), all.end());
            }
            const Decision any = authorizer.decide_on_any(client, operation, topic);
            ASSERT_EQ(any.allowed, naive.may_any(client, operation))
                << principal << " from " << host << ": " << rights::name(operation)
                << " on any: " << to_string(any);
        }
    }
}

}  // namespace
}  // namespace rights

#include "common/security/rights/acl.h"

#include <gtest/gtest.h>

#include <string>

namespace rights {
namespace {

Acl sample() {
    return {{ResourceType::topic, "orders", PatternType::literal},
            "User:ann",
            "*",
            Operation::read,
            Permission::allow};
}

TEST(Acl, CodesHaveKafkasNames) {
    EXPECT_EQ(name(ResourceType::transactional_id), "TRANSACTIONAL_ID");
    EXPECT_EQ(name(ResourceType::user), "USER");
    EXPECT_EQ(name(ResourceType::subject), "SUBJECT");
    EXPECT_EQ(name(PatternType::prefixed), "PREFIXED");
    EXPECT_EQ(name(Operation::remove), "DELETE");
    EXPECT_EQ(name(Operation::two_phase_commit), "TWO_PHASE_COMMIT");
    EXPECT_EQ(name(Permission::allow), "ALLOW");
    for (const int code : {0, 8, 99, 101, -1})
        EXPECT_EQ(name(static_cast<ResourceType>(code)), "UNKNOWN") << code;
}

TEST(Acl, ParsesNamesLikeKafkaAcls) {
    for (const std::string text :
         {"DescribeConfigs", "describeconfigs", "DESCRIBE_CONFIGS", "describe_configs"})
        EXPECT_EQ(operation(text), Operation::describe_configs) << text;
    EXPECT_EQ(operation("Delete"), Operation::remove);
    EXPECT_EQ(resource_type("transactional_id"), ResourceType::transactional_id);
    EXPECT_EQ(pattern_type("match"), PatternType::match);
    EXPECT_EQ(permission("Deny"), Permission::deny);
    for (const std::string text : {"", "_", "Describe Configs", "Rea", "Reads", "UNKNOWN", "3"})
        EXPECT_EQ(operation(text), std::nullopt) << text;
}

TEST(Acl, IsPrintedAsKafkaAclsListsIt) {
    EXPECT_EQ(to_string(sample().pattern),
              "ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)");
    EXPECT_EQ(entry_string(sample()),
              "(principal=User:ann, host=*, operation=READ, permissionType=ALLOW)");
}

TEST(Acl, ValidatesItsFields) {
    EXPECT_EQ(validation_error(sample()), "");
    const auto error_of = [](auto change) {
        Acl acl = sample();
        change(acl);
        return validation_error(acl);
    };
    EXPECT_EQ(error_of([](Acl& a) { a.pattern.kind = PatternType::prefixed; }), "");
    EXPECT_EQ(error_of([](Acl& a) { a.pattern.kind = PatternType::match; }),
              "Invalid patternType MATCH");
    EXPECT_EQ(error_of([](Acl& a) { a.pattern.type = ResourceType::any; }),
              "Invalid resourceType ANY");
    EXPECT_EQ(error_of([](Acl& a) { a.pattern.type = {}; }), "Invalid resourceType UNKNOWN");
    EXPECT_EQ(error_of([](Acl& a) { a.operation = Operation::any; }), "Invalid operation ANY");
    EXPECT_EQ(error_of([](Acl& a) { a.permission = Permission::any; }),
              "Invalid permissionType ANY");
    EXPECT_EQ(error_of([](Acl& a) { a.pattern.name.clear(); }),
              "Resource name should not be empty");
    EXPECT_NE(error_of([](Acl& a) { a.principal = "ann"; }), "");
    EXPECT_EQ(error_of([](Acl& a) { a.principal = "User:CN=ann,O=\"x:y\""; }), "");
    EXPECT_NE(error_of([](Acl& a) { a.pattern.type = ResourceType::cluster; }), "");
    EXPECT_EQ(error_of([](Acl& a) { a.pattern = {ResourceType::cluster, "kafka-cluster"}; }), "");
}

/// The names of the patterns that a filter matches.
std::string found(const AclFilter& filter) {
    std::string out;
    for (const auto& [name, kind] : {std::pair{"orders", PatternType::literal},
                                     {"orders", PatternType::prefixed},
                                     {"ord", PatternType::literal},
                                     {"ord", PatternType::prefixed},
                                     {"*", PatternType::literal}}) {
        Acl acl = sample();
        acl.pattern = {ResourceType::topic, name, kind};
        if (filter.matches(acl))
            out += std::string(name) + (kind == PatternType::prefixed ? "~ " : " ");
    }
    return out;
}

TEST(AclFilter, MatchesPatternsByType) {
    EXPECT_EQ(found({}), "orders orders~ ord ord~ * ");
    EXPECT_EQ(found({.name = "orders"}), "orders orders~ ");
    EXPECT_EQ(found({.name = "orders", .kind = PatternType::literal}), "orders ");
    EXPECT_EQ(found({.name = "ord", .kind = PatternType::prefixed}), "ord~ ");
    EXPECT_EQ(found({.kind = PatternType::prefixed}), "orders~ ord~ ");
    EXPECT_EQ(found({.name = "orders", .kind = PatternType::match}), "orders orders~ ord~ * ");
    EXPECT_EQ(found({.name = "orderly", .kind = PatternType::match}), "ord~ * ");
    EXPECT_EQ(found({.name = "*", .kind = PatternType::literal}), "* ");
    EXPECT_EQ(found({.type = ResourceType::group}), "");
}

TEST(AclFilter, MatchesOtherFieldsExactly) {
    EXPECT_TRUE((AclFilter{.principal = "User:ann", .host = "*"}.matches(sample())));
    EXPECT_FALSE((AclFilter{.principal = "User:*"}.matches(sample())));
    EXPECT_FALSE((AclFilter{.host = "10.0.0.1"}.matches(sample())));
    EXPECT_TRUE((AclFilter{.operation = Operation::read}.matches(sample())));
    EXPECT_FALSE((AclFilter{.operation = Operation::all}.matches(sample())));
    EXPECT_FALSE((AclFilter{.permission = Permission::deny}.matches(sample())));
}

TEST(AclFilter, ChecksItsCodes) {
    EXPECT_EQ(validation_error(AclFilter{.kind = PatternType::match}), "");
    EXPECT_EQ(validation_error(AclFilter{.type = static_cast<ResourceType>(9)}),
              "Unknown patternFilter.");
    EXPECT_EQ(validation_error(AclFilter{.permission = {}}), "Unknown entryFilter.");
}

}  // namespace
}  // namespace rights

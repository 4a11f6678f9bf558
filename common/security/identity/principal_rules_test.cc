#include "common/security/identity/principal_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace identity {
namespace {

using testing::HasSubstr;

/// The mapped name, or "(refused)" if no rule matches.
std::string mapped(std::string_view rules, const std::string& subject) {
    const auto parsed = PrincipalRules::parse(rules);
    if (!parsed.ok()) return "invalid: " + base::message(parsed.status());
    return parsed->apply(subject).value_or("(refused)");
}

TEST(PrincipalRulesTest, RulesOfKafkasDocumentation) {
    const char* rules =
        "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,"
        "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,"
        "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L,"
        "DEFAULT";
    EXPECT_EQ(
        mapped(rules, "CN=serviceuser,OU=ServiceUsers,O=Unknown,L=Unknown,ST=Unknown,C=Unknown"),
        "serviceuser");
    EXPECT_EQ(mapped(rules, "CN=adminUser,OU=Admin,O=Unknown,L=Unknown,ST=Unknown,C=Unknown"),
              "adminuser@admin");
    EXPECT_EQ(mapped(rules, "O=x,cn=Kafka.1"), "kafka.1");
    EXPECT_EQ(mapped(rules, "O=x"), "O=x");
}

TEST(PrincipalRulesTest, TheFirstThatMatchesTheWholeNameWins) {
    EXPECT_EQ(mapped("", "CN=a"), "CN=a");
    EXPECT_EQ(mapped(" , DEFAULT ,", "CN=a"), "CN=a");
    EXPECT_EQ(mapped("RULE:CN=a/x/, DEFAULT", "CN=a,O=b"), "CN=a,O=b");
    EXPECT_EQ(mapped("RULE:CN=a/x/", "CN=a,O=b"), "(refused)");
    EXPECT_EQ(mapped("RULE:a|ab/x/", "ab"), "x");
    EXPECT_EQ(mapped("RULE:(.*)/x$1/", ""), "x");
}

TEST(PrincipalRulesTest, ReplacementsHaveGroupsAndLiterals) {
    EXPECT_EQ(mapped("RULE:CN=(.*)/$0|$1|$2|$|$x|$12/", "CN=a"), "CN=a|a|$2|$|$x|a2");
    EXPECT_EQ(mapped(R"(RULE:CN=a\/b/c\/d\$1/)", "CN=a/b"), "c/d$1");
    EXPECT_EQ(mapped("RULE:CN=(.),O=(x)?/$1$2/", "CN=a,O="), "a");
    EXPECT_EQ(mapped("RULE:CN=(.*),O=.*/$1/U", "CN=Jiří,O=x"), "JIŘÍ");
    EXPECT_EQ(mapped("RULE:(.*)/$1/L", "ŽLUŤOUČKÝ Kůň"), "žluťoučký kůň");
    EXPECT_EQ(mapped("RULE:a/B\xff/L", "a"), "b\xff") << "not UTF-8";
}

TEST(PrincipalRulesTest, BracketsAndAmpersandsInAClassAreCharacters) {
    EXPECT_EQ(mapped("RULE:CN=([a-z[]+)/$1/", "CN=a[b"), "a[b");
    EXPECT_EQ(mapped("RULE:CN=([a-z&&]+)/$1/", "CN=r&d"), "r&d");
}

TEST(PrincipalRulesTest, ErrorsNameTheInvalidRule) {
    EXPECT_THAT(mapped("DEFAULT, default", ""), HasSubstr("rule 2, default: neither DEFAULT"));
    EXPECT_THAT(mapped("RULE:a/b", ""), HasSubstr("rule 1, RULE:a/b: a slash is missing"));
    EXPECT_THAT(mapped(R"(RULE:a/b\/)", ""), HasSubstr("a slash is missing"));
    EXPECT_THAT(mapped("RULE:a/b/X", ""), HasSubstr("a comma is missing"));
    EXPECT_THAT(mapped("RULE:a/b/LU", ""), HasSubstr("a comma is missing"));
    EXPECT_THAT(mapped("DEFAULTS", ""), HasSubstr("a comma is missing"));
    EXPECT_THAT(mapped("RULE:(a/b/", ""), HasSubstr("missing )"));
    EXPECT_THAT(mapped("RULE:(?=a)a/b/", ""), HasSubstr("without lookahead"));
    EXPECT_THAT(mapped(std::string(70'000, ' '), ""), HasSubstr("more than 64 KiB"));
}

}  // namespace
}  // namespace identity

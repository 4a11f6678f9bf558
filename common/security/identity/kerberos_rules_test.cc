#include "common/security/identity/kerberos_rules.h"

#include <gmock/gmock.h>

#include "common/base/options.h"

namespace identity {
namespace {

/// The user's name, or the error of the rules or of the principal.
std::string kerberos_user(const std::string& rules, const std::string& principal) {
    const auto parsed = KerberosRules::parse(base::split_list(rules));
    const auto name = parsed.ok() ? parsed->apply(principal, "SHOP.ORG") : parsed.status();
    return name.ok() ? *name : "error: " + base::message(name.status());
}

TEST(KerberosRules, TheDefaultAcceptsOnlyTheDefaultRealm) {
    EXPECT_EQ(kerberos_user("DEFAULT", "ann@SHOP.ORG"), "ann");
    EXPECT_EQ(kerberos_user("DEFAULT", "billing/host.shop.org@SHOP.ORG"), "billing");
    EXPECT_THAT(kerberos_user("DEFAULT", "ann@OTHER.ORG"), testing::StartsWith("error: no rule"));
    EXPECT_THAT(kerberos_user("", "ann@SHOP.ORG"), testing::StartsWith("error: no rule"));
}

TEST(KerberosRules, TheFirstRuleThatMatchesWholeApplies) {
    const std::string rules =
        "RULE:[1:$1@$0](.*@OTHER)s/@.*/-guest/, RULE:[2:$1.$2](app\\..*)s/app\\.(.*)/$1/U, DEFAULT";
    EXPECT_EQ(kerberos_user(rules, "ann@OTHER"), "ann-guest");
    EXPECT_EQ(kerberos_user(rules, "app/web@SHOP.ORG"), "WEB");
    EXPECT_EQ(kerberos_user(rules, "myapp/web@SHOP.ORG"), "myapp");
    EXPECT_THAT(kerberos_user(rules, "ann@OTHER.ORG"), testing::StartsWith("error: no rule"));
}

TEST(KerberosRules, SubstitutesAsJavaDoes) {
    for (const auto& [rule, name] : std::initializer_list<std::pair<const char*, const char*>>{
             {"RULE:[1:$1]", "Anna"},
             {"RULE:[1:$1]/L", "anna"},
             {"RULE:[1:$0\\$1]", "R\\Anna"},
             {"RULE:[1:$1]s/n/m/", "Amna"},
             {"RULE:[1:$1]s/n/m/g/L", "amma"},
             {"RULE:[1:$1]s/x/m/g", "Anna"},
             {"RULE:[1:$1]s/^./x/g", "xnna"},
             {"RULE:[1:$1]s/.*/x/g", "xx"},
             {"RULE:[1:$1]s/n*/-/g", "-A--a-"},
             {"RULE:[1:$1]s/(A)(n+)/$2\\$$1/", "nn$Aa"}})
        EXPECT_EQ(kerberos_user(rule, "Anna@R"), name) << rule;
}

TEST(KerberosRules, ABadResultDoesNotFallThroughToTheNextRule) {
    for (const std::string rule :
         {"RULE:[1:$1@$0]", "RULE:[1:$1/x]", "RULE:[1:$1]s/.*//", "RULE:[1:$1]s/.*/$1/"})
        EXPECT_THAT(kerberos_user(rule + ",DEFAULT", "ann@SHOP.ORG"),
                    testing::StartsWith("error: rule 1 of "))
            << rule;
}

TEST(KerberosRules, RejectsPrincipalsOfOtherForms) {
    for (const char* principal : {"ann", "ann@", "a/b/c@SHOP.ORG", "ann\\@SHOP.ORG@OTHER",
                                  "admin\\/x@SHOP.ORG", "ann@SHOP.ORG/x"})
        EXPECT_THAT(kerberos_user("RULE:[1:$1],RULE:[2:$1]", principal),
                    testing::HasSubstr("is neither NAME@REALM"));
}

TEST(KerberosRules, NamesTheMistakeInARule) {
    for (const auto& [rule, error] : std::initializer_list<std::pair<const char*, const char*>>{
             {"default", "neither DEFAULT nor"},
             {"RULE:[3:$1]", "the number of components"},
             {"RULE:[1:$1", "a ] is missing"},
             {"RULE:[1:$2]", "only $0 to $1"},
             {"RULE:[1:$1](a", "a ) is missing"},
             {"RULE:[1:$1]([a)", "RE2"},
             {"RULE:[1:$1]s/(?<n>.*)/${n}x/", "groups by number"},
             {"RULE:[1:$1]s/a/b", "a / is missing"},
             {"RULE:[1:$1]s/a/b/x", "it should end before x"}})
        EXPECT_THAT(
            kerberos_user(std::string("DEFAULT,") + rule, "ann@SHOP.ORG"),
            testing::AllOf(testing::StartsWith("error: rule 2, "), testing::HasSubstr(error)));
}

TEST(KerberosRules, RejectsClassesThatJavaReadsDifferently) {
    for (const std::string pattern : {"[a-z&&[^b]]+", "[a-z&&n]+", "[a[n]]+"})
        EXPECT_THAT(kerberos_user("RULE:[1:$1](" + pattern + ")s/.*/x/,DEFAULT", "ann@SHOP.ORG"),
                    testing::HasSubstr("other names than in Java"));
    for (const std::string pattern : {"[a-z&]+", "[a-z\\[]+", "[[:alpha:]]+", "ann|&&"})
        EXPECT_EQ(kerberos_user("RULE:[1:$1](" + pattern + ")s/.*/x/", "ann@SHOP.ORG"), "x");
}

}  // namespace
}  // namespace identity

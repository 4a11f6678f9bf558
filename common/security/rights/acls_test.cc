#include "common/security/rights/acls.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace rights {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// An ACL on a topic ("orders") or, with a trailing tilde ("ord~"), on a prefix.
Acl acl(std::string name, std::string principal = "User:ann",
        Operation operation = Operation::read) {
    const bool prefix = name.ends_with('~');
    if (prefix) name.pop_back();
    return {{ResourceType::topic, name, prefix ? PatternType::prefixed : PatternType::literal},
            std::move(principal),
            "*",
            operation,
            Permission::allow};
}

/// The patterns that cover a name, in the same notation.
std::vector<std::string> on(const Acls& acls, std::string_view name,
                            ResourceType type = ResourceType::topic) {
    std::vector<std::string> out;
    acls.each_on(type, name, [&](const Acls::Resource& r) {
        out.push_back(r.pattern.name + (r.pattern.kind == PatternType::prefixed ? "~" : ""));
    });
    return out;
}

// KAFKA-14265, KAFKA-7702: prefixes with others between them were missed.
TEST(Acls, FindsEachPrefixAmongOthers) {
    const Acls acls = Acls{}.with({acl("f~"), acl("fa~"), acl("fb~"), acl("foo~"), acl("foob"),
                                   acl("foobar~"), acl("gar~"), acl("eeee")});
    EXPECT_THAT(on(acls, "foobar"), ElementsAre("foobar~", "foo~", "f~"));
    EXPECT_THAT(on(acls, "foob"), ElementsAre("foob", "foo~", "f~"));
    EXPECT_THAT(on(acls, "foobaz"), ElementsAre("foo~", "f~"));
    EXPECT_THAT(on(acls, "fz"), ElementsAre("f~"));
    EXPECT_THAT(on(acls, "g"), IsEmpty());
    EXPECT_THAT(on(acls, "gars"), ElementsAre("gar~"));
    EXPECT_THAT(on(acls, "eeeee"), IsEmpty());
    EXPECT_THAT(on(acls, "foobar", ResourceType::group), IsEmpty());
}

TEST(Acls, FindsTheWildcardOnceAndLast) {
    const Acls acls = Acls{}.with({acl("*"), acl("a"), acl("a~"), acl("a*")});
    EXPECT_THAT(on(acls, "a"), ElementsAre("a", "a~", "*"));
    EXPECT_THAT(on(acls, "ab"), ElementsAre("a~", "*"));
    EXPECT_THAT(on(acls, "!"), ElementsAre("*"));
    EXPECT_THAT(on(acls, "*"), ElementsAre("*"));
    EXPECT_THAT(on(acls, "b", ResourceType::group), IsEmpty());
    // The prefix "*" is not the wildcard.
    EXPECT_THAT(on(Acls{}.with({acl("*~")}), "a"), IsEmpty());
}

TEST(Acls, AChangedCopyLeavesTheOriginalIntact) {
    const Acls none;
    const Acls two = none.with({acl("a"), acl("b")});
    const Acls one = two.without({acl("a")});
    EXPECT_EQ(none.size(), 0U);
    EXPECT_EQ(two.size(), 2U);
    EXPECT_THAT(one.matching({}), ElementsAre(acl("b")));
    EXPECT_THAT(on(one, "a"), IsEmpty());
    EXPECT_TRUE(two.contains(acl("a")));
    EXPECT_FALSE(one.contains(acl("a")));
    EXPECT_FALSE(one.contains(acl("b~")));
    EXPECT_FALSE(one.contains(acl("b", "User:*")));
}

TEST(Acls, AddingAndRemovingAreIdempotent) {
    const Acls acls = Acls{}.with({acl("a"), acl("a")});
    EXPECT_EQ(acls.size(), 1U);
    EXPECT_EQ(acls.with({acl("a")}).size(), 1U);
    const Acls same =
        acls.without({acl("a~"), acl("a", "User:bob"), acl("a", "User:ann", Operation::write)});
    EXPECT_THAT(same.matching({}), ElementsAre(acl("a")));
    EXPECT_EQ(acls.without({acl("a"), acl("a")}).size(), 0U);
}

TEST(Acls, KeepsPrincipalsAndOperationsApart) {
    const std::vector<Acl> all = {acl("a", "User:ann", Operation::all),
                                  acl("a", "User:ann", Operation::two_phase_commit),
                                  acl("a", "User:bob", Operation::write)};
    const Acls acls = Acls{}.with({all[2], all[0], all[1]});
    EXPECT_EQ(acls.matching({}), all);
    EXPECT_THAT(acls.matching({.principal = "User:bob"}), ElementsAre(all[2]));
    EXPECT_THAT(acls.without({all[0]}).matching({}), ElementsAre(all[1], all[2]));
}

}  // namespace
}  // namespace rights

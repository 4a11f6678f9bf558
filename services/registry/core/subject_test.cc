#include "services/registry/core/subject.h"

#include <gtest/gtest.h>

namespace registry {
namespace {

TEST(Subject, HasOneQualifiedForm) {
    EXPECT_EQ(qualify("a"), "a");
    EXPECT_EQ(qualify(":.:a"), "a");
    EXPECT_EQ(qualify(":.:"), "");
    EXPECT_EQ(qualify(":.ctx"), ":.ctx:");
    EXPECT_EQ(qualify(":.ctx:a:b"), ":.ctx:a:b");
    EXPECT_EQ(qualify(":a:b"), ":a:b");
    EXPECT_EQ(context_of(":.ctx:a:b"), ".ctx");
    EXPECT_EQ(name_in_context(":.ctx:a:b"), "a:b");
    EXPECT_EQ(context_of(":a:b"), ".");
}

TEST(Subject, IsRejectedIfItIsAmbiguousOrUnprintable) {
    for (const char* text : {":*:a", ":.::.ctx:a", "a\nb", "a\x7f", "\xff"})
        EXPECT_EQ(qualify(text), std::nullopt) << text;
    EXPECT_TRUE(qualify(std::string(kMaxSubjectBytes, 'a')));
    EXPECT_FALSE(qualify(std::string(kMaxSubjectBytes + 1, 'a')));
}

TEST(Subject, OfAReferenceIsInTheReferrersContextUnlessItNamesOne) {
    EXPECT_EQ(referenced_subject(":.x:a", "lib"), ":.x:lib");
    EXPECT_EQ(referenced_subject(":.x:a", ":.:lib"), "lib");
    EXPECT_EQ(referenced_subject("a", ":.y:lib"), ":.y:lib");
}

}  // namespace
}  // namespace registry

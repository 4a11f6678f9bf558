#include "common/io/http/target.h"

#include <gtest/gtest.h>

namespace http {
namespace {

TEST(Target, HasAPathAndAQuery) {
    EXPECT_EQ(parse_target("/livez"), (Target{"/livez", {}}));
    EXPECT_EQ(
        parse_target("/v1/partitions?topic=a%20b+c&state=offline&verbose#end"),
        (Target{"/v1/partitions", {{"topic", "a b c"}, {"state", "offline"}, {"verbose", ""}}}));
    EXPECT_EQ(parse_target("/a+b%2Fc?"), (Target{"/a+b/c", {}}));
    EXPECT_EQ(parse_target("/?&&=1&a=b=c"), (Target{"/", {{"a", "b=c"}}}));
}

TEST(Target, IsNothingElse) {
    for (const char* text :
         {"", "livez", "*", "http://host/livez", "/%", "/%2", "/%zz", "/a?b=%-1"})
        EXPECT_EQ(parse_target(text), std::nullopt) << text;
}

}  // namespace
}  // namespace http

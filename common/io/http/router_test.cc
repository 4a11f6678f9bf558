#include "common/io/http/router.h"

#include <gtest/gtest.h>

namespace http {
namespace {

TEST(MatchPath, ALiteralMatchesOnlyItself) {
    EXPECT_EQ(match_path("/a", "/a"), PathParameters());
    for (const char* path : {"", "/", "/a/", "/ab", "/A"})
        EXPECT_EQ(match_path("/a", path), std::nullopt) << path;
}

TEST(MatchPath, AParameterMatchesOneSegment) {
    EXPECT_EQ(match_path("/a/{x}/b/{y}", "/a/12/b/{z}"),
              (PathParameters{{"x", "12"}, {"y", "{z}"}}));
    for (const char* path : {"/a", "/a//b", "/a/1/2/b", "/a/1/b/", "/a/1"})
        EXPECT_EQ(match_path("/a/{x}/b", path), std::nullopt) << path;
}

TEST(MatchPath, AnEllipsisMatchesAnyText) {
    EXPECT_EQ(match_path("/a/{x...}", "/a/"), (PathParameters{{"x", ""}}));
    EXPECT_EQ(match_path("/a/{x...}/b", "/a/1/b/2/b"), (PathParameters{{"x", "1/b/2"}}));
    EXPECT_EQ(match_path("/a/{x...}", "/a"), std::nullopt);
    EXPECT_EQ(match_path("/a/{x...}/b", "/a/b"), std::nullopt);
}

class RouterTest : public testing::Test {
  protected:
    struct Route {
        Method method;
        std::string_view pattern;
    };
    const Route* route(size_t index) const { return &router_.routes().at(index); }

    const Router<Route> router_{"/v1/",
                                {{Method::get, "items/new"},
                                 {Method::get, "items/{id}"},
                                 {Method::put, "items/{id}"},
                                 {Method::del, "items/{id}"},
                                 {Method::post, "items"}}};
};

TEST_F(RouterTest, FindsTheFirstRouteWithTheMethodAndPath) {
    EXPECT_EQ(router_.find(Method::get, "/v1/items/new").route, route(0));
    EXPECT_EQ(router_.find(Method::head, "/v1/items/7").route, route(1));
    EXPECT_EQ(router_.find(Method::put, "/v1/items/new").route, route(2));
    const auto match = router_.find(Method::del, "/v1/items/7");
    EXPECT_EQ(match.route, route(3));
    EXPECT_EQ(match.parameters, (PathParameters{{"id", "7"}}));
}

TEST_F(RouterTest, ListsTheAllowedMethodsOfAKnownPath) {
    const auto match = router_.find(Method::post, "/v1/items/new");
    EXPECT_EQ(match.route, nullptr);
    EXPECT_EQ(match.allow, "GET, PUT, DELETE");
    EXPECT_EQ(router_.find(Method::head, "/v1/items").allow, "POST");
}

TEST_F(RouterTest, AllowsNoMethodForAnUnknownPath) {
    for (const char* path : {"/v1/other", "/v2/items", "items", "/v1"}) {
        const auto match = router_.find(Method::post, path);
        EXPECT_EQ(match.route, nullptr) << path;
        EXPECT_EQ(match.allow, "") << path;
    }
}

}  // namespace
}  // namespace http

#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

TEST_F(ApiTest, DescribesItself) {
    EXPECT_EQ(get("/"), "{}");
    EXPECT_EQ(get("/schemas/types"), R"(["JSON","PROTOBUF","AVRO"])");
    EXPECT_EQ(get("/v1/metadata/id"),
              R"({"scope":{"path":[],"clusters":{"kafka-cluster":)"
              R"("cluster-1","schema-registry-cluster":"schema-registry"}}})");
    EXPECT_EQ(text_in(get("/v1/metadata/version"), "version"), "1.2.3");
}

TEST_F(ApiTest, RejectsUnknownRoutesAndMethods) {
    EXPECT_EQ(get("/associations/resources/-/orders?resourceType=topic"), "404");
    EXPECT_EQ(last.status, 404);
    EXPECT_EQ(last.body, R"({"error_code":404,"message":"HTTP 404 Not Found"})");
    EXPECT_EQ(put("/subjects/a/versions", ""), "405");
    EXPECT_EQ(last.allow, "GET, POST");
    EXPECT_EQ(get("/subjects/a%zz/versions"), "400");
    EXPECT_EQ(get("//subjects/"), "[]");
}

TEST_F(ApiTest, AcceptsSlashAndPercentInASubjectOnEveryRoute) {
    const std::string subject = "a%2Fb%2520+c";
    EXPECT_EQ(add(subject, order(1)), "id 1 version 1");
    EXPECT_EQ(get("/subjects"), R"(["a/b%20+c"])");
    EXPECT_EQ(find(subject, order(1)), "id 1 version 1");
    EXPECT_EQ(get("/subjects/" + subject + "/versions/1/schema"), order(1));
    EXPECT_EQ(post("/compatibility/subjects/" + subject + "/versions/1", order(2)),
              R"({"is_compatible":true})");
    put("/config/" + subject, R"({"compatibility":"FULL"})");
    put("/mode/" + subject, R"({"mode":"READWRITE"})");
    EXPECT_TRUE(state.settings("a/b%20+c")->config && state.settings("a/b%20+c")->mode);
    EXPECT_EQ(del("/subjects/" + subject), "[1]");
}

TEST_F(ApiTest, RejectsInvalidSubjectsAndVersions) {
    for (const char* subject : {"a%00", "%FF", ":.ctx:", ":*:a"})
        EXPECT_EQ(add(subject, order(1)), "42208") << subject;
    for (const std::string version : {"0", "-2", "1x", "2147483648", "%FF"}) {
        EXPECT_EQ(get("/subjects/a/versions/" + version), "42202") << version;
        EXPECT_EQ(last.status, 422);
        EXPECT_EQ(ObjectReader(last.body).error(), "");
    }
}

TEST_F(ApiTest, TakesAContextInTheBaseUrl) {
    add("a", order(1));
    EXPECT_EQ(id_and_version(post("/contexts/.eu/subjects/a/versions", order(2))),
              "id 1 version 1");
    EXPECT_EQ(get("/contexts/.eu/subjects"), R"([":.eu:a"])");
    EXPECT_EQ(get("/contexts/eu/schemas/ids/1/schema"), order(2));
    EXPECT_EQ(get("/contexts/./schemas/ids/1/schema"), order(1));
    put("/contexts/.eu/config", R"({"compatibility":"FULL"})");
    EXPECT_EQ(get("/config/:.eu:"), R"({"compatibilityLevel":"FULL"})");
}

TEST(ApiRoute, DeclaresTheRightOfEachOperation) {
    using enum http::Method;
    using Op = rights::Operation;
    const auto expect = [](http::Method method, const char* target, Op operation, const char* on) {
        const Right right = route(method, target, "")->right;
        const std::array<std::string, 3> resources = {"filtered", right.subject, "registry"};
        EXPECT_EQ(right.operation, operation) << target;
        EXPECT_EQ(resources.at(static_cast<size_t>(right.resource)), on) << target;
    };
    expect(get, "/schemas/ids/1", Op::read, "filtered");
    expect(get, "/subjects", Op::describe, "filtered");
    expect(get, "/subjects/a/versions", Op::describe, "a");
    expect(get, "/subjects/:.:a/versions/1", Op::read, "a");
    expect(post, "/subjects/a", Op::read, "a");
    expect(post, "/compatibility/subjects/a/versions", Op::read, "a");
    expect(post, "/contexts/.x/subjects/a%2Fb/versions", Op::write, ":.x:a/b");
    expect(del, "/subjects/a", Op::remove, "a");
    expect(del, "/subjects/a/versions/1", Op::remove, "a");
    expect(get, "/config/a", Op::describe_configs, "a");
    expect(put, "/config/a", Op::alter_configs, "a");
    expect(put, "/config/:.x:", Op::alter_configs, "registry");
    expect(del, "/config/:.:", Op::alter_configs, "registry");
    expect(put, "/config", Op::alter_configs, "registry");
    expect(put, "/mode/a", Op::alter_configs, "registry");
}

TEST(ApiRoute, ServesAnIdAtOnceUnlessItNeedsParsingOrTheHighestId) {
    const auto by_id = [](const std::string& query) {
        const Operation operation = *route(http::Method::get, "/schemas/ids/1?" + query, "");
        return std::pair(operation.consistency, operation.slow);
    };
    EXPECT_EQ(by_id("fetchMaxId=false&subject=a"), std::pair(Consistency::cached, false));
    EXPECT_EQ(by_id("fetchMaxId=True"), std::pair(Consistency::current, false));
    EXPECT_EQ(by_id("format=serialized"), std::pair(Consistency::cached, true));
}

}  // namespace
}  // namespace registry::api

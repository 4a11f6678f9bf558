#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

TEST_F(ApiTest, FindsASchemaByIdAndGuid) {
    const std::string guid = text_in(post("/subjects/a/versions", R"("int")"), "guid");
    add("b", order(1));
    const std::string members = R"("guid":")" + guid + R"(","schema":"\"int\"")";
    EXPECT_EQ(get("/schemas/ids/1"), '{' + members + '}');
    EXPECT_EQ(get("/schemas/ids/1?subject=other"), '{' + members + '}');
    EXPECT_EQ(get("/schemas/ids/1?subject=a&fetchMaxId=true"),
              R"({"subject":"a","version":1,)" + members + R"(,"maxId":2})");
    EXPECT_EQ(get("/schemas/ids/1/schema"), R"("int")");
    EXPECT_EQ(get("/schemas/guids/" + guid), '{' + members + '}');
    for (const char* target : {"/schemas/ids/3", "/schemas/ids/x", "/schemas/ids/3/versions",
                               "/schemas/guids/00000000-0000-0000-0000-000000000000"})
        EXPECT_EQ(get(target), "40403") << target;
}

TEST_F(ApiTest, ListsTheUsesOfAnId) {
    add("b", order(1));
    add("a", order(1));
    del("/subjects/b");
    add("b", order(1));
    del("/subjects/a");
    EXPECT_EQ(get("/schemas/ids/1/subjects"), R"(["b"])");
    EXPECT_EQ(get("/schemas/ids/1/subjects?deleted=true"), R"(["a","b"])");
    EXPECT_EQ(get("/schemas/ids/1/versions"), R"([{"subject":"b","version":2}])");
    EXPECT_EQ(get("/schemas/ids/1/versions?deleted=true&offset=1&limit=1"),
              R"([{"subject":"b","version":1}])");
}

TEST_F(ApiTest, CountsIdsPerContext) {
    add("a", order(1));
    EXPECT_EQ(add(":.eu:b", order(2)), "id 1 version 1");
    EXPECT_EQ(add(":.eu:b", order(1)), "id 2 version 2");
    EXPECT_EQ(get("/schemas/ids/1/schema"), order(1));
    EXPECT_EQ(get("/schemas/ids/1/schema?subject=:.eu:"), order(2));
    EXPECT_EQ(get("/schemas/ids/1/schema?subject=b"), order(2));
    EXPECT_EQ(get("/schemas/ids/2"), "40403");
}

TEST_F(ApiTest, ShowsAnIdOnlyThroughAReadableSubject) {
    const std::string guid = text_in(post("/subjects/secret/versions", order(1)), "guid");
    hidden = {"secret"};
    for (const std::string target :
         {"ids/1", "ids/1/schema?subject=secret", "ids/1/subjects", "ids/1/versions"})
        EXPECT_EQ(get("/schemas/" + target), "40301") << target;
    EXPECT_EQ(get("/schemas/guids/" + guid), "40301");
    add("open", order(1));
    EXPECT_THAT(get("/schemas/ids/1?subject=secret"), StartsWith(R"({"guid")"));
    EXPECT_EQ(get("/schemas/ids/1/subjects"), R"(["open"])");
}

TEST_F(ApiTest, ResolvesAndQualifiesReferencesOnRequest) {
    add(":.eu:item", kItem);
    add(":.eu:cart", kCart, kItemReference);
    EXPECT_THAT(get("/schemas/ids/2?subject=:.eu:"), HasSubstr(kItemReference));
    EXPECT_THAT(get("/schemas/ids/2?subject=:.eu:&referenceFormat=qualified"),
                HasSubstr(R"("subject":":.eu:item")"));
    EXPECT_THAT(get("/schemas/ids/2/schema?subject=:.eu:&format=resolved"), HasSubstr(kItem));
    EXPECT_EQ(get("/schemas/ids/2/schema?subject=:.eu:&format=serialized"), kCart);
}

TEST_F(ApiTest, QualifiesReferencesForAClientOfAnotherContext) {
    add(":.eu:item", kItem);
    const std::string guid =
        text_in(post("/subjects/:.eu:cart/versions", kCart, kItemReference), "guid");
    for (const std::string& target : {std::string("ids/2?subject=cart"), "guids/" + guid})
        EXPECT_THAT(get("/schemas/" + target), HasSubstr(R"("subject":":.eu:item")")) << target;
    EXPECT_THAT(get("/contexts/.eu/schemas/guids/" + guid), HasSubstr(kItemReference));

    add("item", kItem);
    const std::string outward = R"("references":[{"name":"Item","subject":":.:item","version":1}])";
    add(":.us:cart", kCart, outward);
    EXPECT_THAT(get("/schemas/ids/1?subject=:.us:&referenceFormat=qualified"), HasSubstr(outward));
}

TEST_F(ApiTest, AnIdThatTheSubjectLacksNeedsACurrentState) {
    const auto tolerance_of = [this](const std::string& query) {
        EXPECT_THAT(get("/schemas/ids/1/schema?" + query), HasSubstr("Order")) << query;
        const LagTolerance of_text = tolerance;
        get("/schemas/ids/1?" + query);
        EXPECT_EQ(tolerance, of_text) << query;
        return tolerance;
    };
    add("a", order(1));
    EXPECT_EQ(tolerance_of("subject=b"), LagTolerance::without_leader);
    add(":.eu:b", order(2));
    for (const char* query : {"", "subject=a", "subject=:.eu:", "subject=:.eu:other"})
        EXPECT_EQ(tolerance_of(query), LagTolerance::always) << query;
    for (const char* query : {"subject=b", "subject=other", "subject=a&fetchMaxId=true"})
        EXPECT_EQ(tolerance_of(query), LagTolerance::never) << query;
}

}  // namespace
}  // namespace registry::api

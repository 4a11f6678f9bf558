#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

const std::string kTags = R"("metadata":{"tags":{"Order.iban":["PII"]}})";
const std::string kRules = R"("ruleSet":{"domainRules":[{"name":"mask","tags":["PII"]}]})";
const std::string kContract = kTags + ',' + kRules;

TEST_F(ApiTest, APlainTextGetsTheVersionWithMetadataAndRules) {
    add("a", order(1), kContract);
    compact_and_reload();
    for (const std::string& part : {std::string(), kTags, kRules}) {
        EXPECT_EQ(add("a", order(1), part), "id 1 version 1") << part;
        EXPECT_EQ(find("a", order(1), part), "id 1 version 1") << part;
    }
}

TEST_F(ApiTest, ANewVersionInheritsTheAnnotationsThatItLacks) {
    add("a", order(1));
    add("a", order(2), kContract);
    EXPECT_EQ(add("a", order(1)), "id 1 version 1");
    EXPECT_THAT(post("/subjects/a/versions", order(3)), HasSubstr(kContract));
    EXPECT_EQ(add("a", order(2)), "id 2 version 2");
    EXPECT_EQ(add("b", order(3), kContract), "id 3 version 1");
    EXPECT_THAT(post("/subjects/a/versions", order(3), R"("metadata":{})"),
                HasSubstr(R"("metadata":{},)" + kRules));
}

TEST_F(ApiTest, AnImportInheritsNothing) {
    add("a", order(1), kContract);
    put("/mode?force=true", R"({"mode":"IMPORT"})");
    EXPECT_EQ(add("a", order(1), R"("id":7)"), "id 7 version 2");
    EXPECT_THAT(last.body, Not(HasSubstr("metadata")));
}

TEST_F(ApiTest, TheVersionPropertyFollowsTheVersionAndDoesNotHideAnEarlierOne) {
    const auto numbered = [](const std::string& number) {
        return R"("metadata":{"properties":{"confluent:version":")" + number + R"(","a":"b"}})";
    };
    add("a", order(1), numbered("1"));
    EXPECT_THAT(post("/subjects/a/versions", order(2)), HasSubstr(numbered("2")));
    EXPECT_EQ(add("a", order(1)), "id 1 version 1");
    EXPECT_EQ(add("a", order(2)), "id 2 version 2");
    EXPECT_EQ(add("a", order(2), numbered("3")), "id 3 version 3");
}

TEST_F(ApiTest, AnnotationsWithoutATextApplyToTheLatestVersion) {
    EXPECT_EQ(add("cart", "", kTags), "42201");
    add("item", kItem);
    add("cart", kCart, kItemReference);
    const std::string reference_and_tags = kItemReference + ',' + kTags;
    for (int i = 0; i < 2; ++i) {
        const std::string added =
            send(http::Method::post, "/subjects/cart/versions", '{' + kTags + '}');
        EXPECT_EQ(id_and_version(added), "id 3 version 2");
        EXPECT_EQ(text_in(added, "schema"), kCart);
        EXPECT_THAT(added, HasSubstr(reference_and_tags));
    }
    EXPECT_EQ(add("cart", ""), "42201");
}

TEST_F(ApiTest, VersionsWithOtherAnnotationsAreNotParsed) {
    put("/config", R"({"compatibility":"NONE"})");
    add("a", order(1), kTags);
    add("a", order(1), R"("metadata":{})");
    EXPECT_EQ(state.counts().versions, 2U);
    EXPECT_EQ(cache.bytes(), 0U);
}

}  // namespace
}  // namespace registry::api

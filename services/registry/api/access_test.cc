#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

constexpr std::string_view kShop =
    R"({"type":"record","name":"Shop","fields":[{"name":"cart","type":"Cart"}]})";
constexpr const char* kCartReference =
    R"("references":[{"name":"Cart","subject":"cart","version":1}])";

/// `shop` refers to `cart`, and that to `item`, which the user may not read.
class AccessTest : public ApiTest {
  protected:
    void SetUp() override {
        item_guid = text_in(post("/subjects/item/versions", kItem), "guid");
        add("cart", kCart, kItemReference);
        shop_guid = text_in(post("/subjects/shop/versions", kShop, kCartReference), "guid");
        hidden = {"item"};
    }

    /// "READ item", or the result if it is no denial.
    std::string missing(const std::string& result) const {
        if (!last.missing_right) return result;
        EXPECT_EQ(result, "40301");
        return std::string(rights::name(last.missing_right->operation)) + ' ' +
               last.missing_right->subject;
    }

    std::string item_guid, shop_guid;
};

TEST_F(AccessTest, ADeniedIdNamesItsSubjectButNotToTheUser) {
    for (const std::string& target :
         std::vector<std::string>{"ids/1", "ids/1/schema?subject=item", "ids/1/subjects",
                                  "ids/1/versions", "guids/" + item_guid}) {
        EXPECT_EQ(missing(get("/schemas/" + target)), "READ item") << target;
        EXPECT_THAT(last.body, Not(HasSubstr("item")));
    }
    EXPECT_EQ(missing(get("/schemas/ids/9")), "40403");
    EXPECT_EQ(missing(get("/subjects")), R"(["cart","shop"])");
}

TEST_F(AccessTest, AFormatNeedsAllReferencesOnEveryRoute) {
    for (const std::string& target :
         std::vector<std::string>{"/subjects/cart/versions/1", "/subjects/shop/versions/1",
                                  "/subjects/shop/versions/latest/schema", "/schemas/ids/3",
                                  "/schemas/ids/3/schema", "/schemas/guids/" + shop_guid}) {
        EXPECT_THAT(get(target), HasSubstr("record")) << target;
        for (const char* format : {"?format=resolved", "?format=serialized"})
            EXPECT_EQ(missing(get(target + format)), "READ item") << target << format;
    }
}

TEST_F(AccessTest, ASubmittedSchemaNeedsItsIndirectReferences) {
    for (const char* target :
         {"/subjects/own/versions", "/subjects/shop", "/compatibility/subjects/own/versions"})
        EXPECT_EQ(missing(post(target, kShop, kCartReference)), "READ item") << target;
    EXPECT_EQ(missing(add("own", kShop, R"("references":[{"name":"Cart","subject":"cart"}])")),
              "READ item");
}

TEST_F(AccessTest, AComparisonNeedsTheReferencesOfTheEarlierVersion) {
    put("/config/cart", R"({"compatibility":"FORWARD"})");
    const std::string probe = R"({"type":"record","name":"Cart","fields":[{"name":"item","type":)"
                              R"({"type":"record","name":"Item","fields":[]}}]})";
    for (const char* target : {"/subjects/cart/versions", "/compatibility/subjects/cart/versions",
                               "/compatibility/subjects/cart/versions/1?verbose=true"})
        EXPECT_EQ(missing(post(target, probe)), "READ item") << target;
}

TEST_F(AccessTest, ForceAndAMissingTextNeedMoreThanWrite) {
    add("a", order(1));
    withheld = rights::Operation::alter_configs;
    EXPECT_EQ(missing(post("/subjects/a/versions?force=true", R"("int")")), "ALTER_CONFIGS a");
    withheld = rights::Operation::read;
    EXPECT_EQ(missing(add("a", "", R"("metadata":{})")), "READ a");
}

}  // namespace
}  // namespace registry::api

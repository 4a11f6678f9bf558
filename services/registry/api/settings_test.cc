#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

TEST_F(ApiTest, InheritsConfigsWithinAContext) {
    EXPECT_EQ(get("/config"), R"({"compatibilityLevel":"BACKWARD"})");
    EXPECT_EQ(put("/config", R"({"compatibility":"full"})"), R"({"compatibility":"FULL"})");
    EXPECT_EQ(get("/config/a"), "40408");
    EXPECT_EQ(get("/config/a?defaultToGlobal=true"), R"({"compatibilityLevel":"FULL"})");
    EXPECT_EQ(get("/config/:.eu:a?defaultToGlobal=true"), R"({"compatibilityLevel":"BACKWARD"})");
    put("/config/:.eu:", R"({"compatibility":"NONE"})");
    EXPECT_EQ(get("/config/:.eu:a?defaultToGlobal=true"), R"({"compatibilityLevel":"NONE"})");
}

TEST_F(ApiTest, EveryContextInheritsTheConfigOfTheGlobalScope) {
    put("/config/:.__GLOBAL:", R"({"compatibility":"FULL","normalize":true})");
    put("/config", R"({"compatibility":"NONE"})");
    put("/config/:.us:", R"({"normalize":false})");
    const auto in_effect = [this](const std::string& scope) {
        return get("/config/" + scope + "?defaultToGlobal=true");
    };
    EXPECT_EQ(in_effect("a"), R"({"normalize":true,"compatibilityLevel":"NONE"})");
    EXPECT_EQ(in_effect(":.eu:a"), R"({"normalize":true,"compatibilityLevel":"FULL"})");
    EXPECT_EQ(in_effect(":.us:a"), R"({"normalize":false,"compatibilityLevel":"FULL"})");
    add(":.eu:a", R"("int")");
    EXPECT_EQ(add(":.eu:a", R"("long")"), "40901");
}

TEST_F(ApiTest, EveryContextInheritsTheModeOfTheGlobalScope) {
    put("/mode/:.__GLOBAL:", R"({"mode":"READONLY"})");
    for (const char* subject : {"a", ":.eu:a"}) {
        EXPECT_EQ(add(subject, order(1)), "42205");
        EXPECT_THAT(last.body, HasSubstr("Set the mode of the global scope ':.__GLOBAL:'"));
    }
    put("/mode/:.eu:", R"({"mode":"READWRITE"})");
    EXPECT_EQ(add(":.eu:a", order(1)), "id 1 version 1");
    EXPECT_EQ(put("/mode/:.__GLOBAL:", R"({"mode":"IMPORT"})"), "42205");
    put("/mode/:.__GLOBAL:", R"({"mode":"READONLY_OVERRIDE"})");
    EXPECT_EQ(add(":.eu:a", order(2)), "42205");
}

TEST_F(ApiTest, DeletesTheModesOfAContextsSubjectsOnRequest) {
    const std::string mode = R"({"mode":"READONLY"})";
    for (const std::string scope : {"a", ":.eu:", ":.eu:a", ":.eu:b", ":.europe:a", ":.us:a"})
        put("/mode/" + scope, mode);
    EXPECT_EQ(del("/mode/:.eu:?recursive=false"), mode);
    EXPECT_EQ(get("/mode/:.eu:a"), mode);
    EXPECT_EQ(del("/mode/:.eu:?recursive=true"), "{}");
    EXPECT_EQ(del("/mode?recursive=true"), R"({"mode":"READWRITE"})");
    compact_and_reload();
    for (const std::string scope : {"a", ":.eu:a", ":.eu:b"})
        EXPECT_EQ(get("/mode/" + scope), "40409") << scope;
    EXPECT_EQ(get("/mode/:.europe:a"), mode);
    del("/mode/:.__GLOBAL:?recursive=true");
    EXPECT_EQ(get("/mode/:.us:a"), "40409");
}

TEST_F(ApiTest, NewSchemasAreAlwaysValidated) {
    EXPECT_EQ(put("/config", R"({"validateNewSchemas":true})"), "{}");
    EXPECT_EQ(put("/config", R"({"compatibility":"FULL","validateNewSchemas":false})"), "42203");
    EXPECT_TRUE(log.empty());
}

TEST_F(ApiTest, MergesAndDeletesConfigs) {
    put("/config/a", R"({"compatibility":"NONE","alias":null,"validateFields":false,"other":1})");
    EXPECT_EQ(put("/config/a", R"({"normalize":true,"compatibilityPolicy":"LENIENT"})"),
              R"({"normalize":true,"compatibilityPolicy":"LENIENT"})");
    const std::string merged =
        R"({"normalize":true,"compatibilityLevel":"NONE","compatibilityPolicy":"LENIENT"})";
    EXPECT_EQ(get("/config/a"), merged);
    put("/config/a", R"({"compatibility":"NONE"})");
    EXPECT_EQ(log.size(), 2U);
    EXPECT_EQ(del("/config/a"), merged);
    EXPECT_EQ(del("/config/a"), "40401");
    EXPECT_EQ(del("/config"), R"({"compatibilityLevel":"BACKWARD"})");
}

TEST_F(ApiTest, LeavesOutInheritedFieldsOnRequest) {
    put("/config/a", R"({"normalize":true})");
    EXPECT_EQ(get("/config/a"), R"({"normalize":true,"compatibilityLevel":"BACKWARD"})");
    EXPECT_EQ(get("/config/a?ownOnly=true"), R"({"normalize":true})");
    EXPECT_EQ(get("/config?ownOnly=true"), R"({"compatibilityLevel":"BACKWARD"})");
}

TEST_F(ApiTest, RejectsInvalidConfigsAndModes) {
    for (const char* body :
         {R"({"compatibility":"SOME"})", R"({"compatibilityLevel":"FULL"})",
          R"({"compatibilityPolicy":"LAX"})", R"({"normalize":true,"alias":"b"})"})
        EXPECT_EQ(put("/config", body), "42203") << body;
    EXPECT_EQ(put("/config", "FULL"), "400");
    EXPECT_EQ(put("/mode", R"({"mode":"OFF"})"), "42204");
    EXPECT_EQ(put("/mode", R"({"mode":1})"), "400");
    EXPECT_TRUE(log.empty());
}

TEST_F(ApiTest, ChangesNothingWhileReadOnlyButFindsARegisteredSchema) {
    add("a", order(1));
    EXPECT_EQ(put("/mode", R"({"mode":"READONLY"})"), R"({"mode":"READONLY"})");
    EXPECT_EQ(add("a", order(1)), "id 1 version 1");
    EXPECT_EQ(add("a", order(2)), "42205");
    EXPECT_EQ(del("/subjects/a"), "42205");
    EXPECT_EQ(del("/subjects/a/versions/1"), "42205");
    EXPECT_EQ(put("/config/a", R"({"compatibility":"NONE"})"), "42205");

    EXPECT_EQ(get("/mode/a"), "40409");
    EXPECT_EQ(get("/mode/a?defaultToGlobal=true"), R"({"mode":"READONLY"})");
    put("/mode/a", R"({"mode":"READWRITE"})");
    EXPECT_EQ(add("a", order(2)), "id 2 version 2");
    put("/mode", R"({"mode":"READONLY_OVERRIDE"})");
    EXPECT_EQ(add("a", order(3)), "42205");
    EXPECT_EQ(add(":.eu:a", order(3)), "42205");
    EXPECT_EQ(del("/mode/a"), R"({"mode":"READWRITE"})");
    EXPECT_EQ(del("/mode/a"), "40401");
}

TEST_F(ApiTest, EntersImportModeOnlyWhileEmptyOrByForce) {
    const std::string mode = R"({"mode":"IMPORT"})";
    add("ab", order(1));
    EXPECT_EQ(put("/mode", mode), "42205");
    EXPECT_EQ(put("/mode/ab", mode), "42205");
    EXPECT_EQ(put("/mode/a", mode), mode);
    EXPECT_EQ(put("/mode/:.eu:", mode), mode);
    EXPECT_EQ(put("/mode?force=true", mode), mode);
}

TEST_F(ApiTest, ImportsIdsAndVersionsInAnyOrder) {
    EXPECT_EQ(add("a", order(1), R"("id":7)"), "42205");
    put("/mode", R"({"mode":"IMPORT"})");
    EXPECT_EQ(add("a", order(1)), "42205");
    EXPECT_EQ(add("a", order(1), R"("id":70,"version":5)"), "id 70 version 5");
    EXPECT_EQ(add("a", R"("int")", R"("id":7,"version":2)"), "id 7 version 2");
    EXPECT_EQ(add("a", R"("int")", R"("id":7,"version":3)"), "id 7 version 3");
    EXPECT_EQ(add("a", R"("long")", R"("id":8)"), "id 8 version 6");
    const size_t records = log.size();
    EXPECT_EQ(add("a", order(1), R"("id":70,"version":5)"), "id 70 version 5");
    EXPECT_EQ(add("b", order(2), R"("id":70,"version":1)"), "42205");
    EXPECT_EQ(add("a", order(2), R"("id":71,"version":5)"), "42205");
    EXPECT_EQ(add("a", order(1), R"("id":71)"), "42207");
    EXPECT_EQ(log.size(), records);

    del("/subjects/a/versions/5");
    add("a", order(1), R"("id":70,"version":5)");
    EXPECT_EQ(get("/subjects/a/versions"), "[2,3,5,6]");
    del("/mode");
    EXPECT_EQ(add("b", order(2)), "id 71 version 1");
}

TEST_F(ApiTest, KeepsAnImportedTextAndFindsItInAnyLayout) {
    const std::string bad_default =
        R"({"name": "A", "type": "record", "fields": [{"name":"n","type":"int","default":"x"}]})";
    EXPECT_EQ(add("a", bad_default), "42201");
    put("/mode", R"({"mode":"IMPORT"})");
    add("a", bad_default, R"("id":5,"version":1)");
    del("/mode");
    EXPECT_EQ(get("/schemas/ids/5/schema"), bad_default);
    EXPECT_EQ(add("a", ' ' + bad_default), "id 5 version 1");
}

TEST_F(ApiTest, SharesTheIdOfAnImportedTextThatIsNotCanonical) {
    put("/mode", R"({"mode":"IMPORT"})");
    add("a", R"({"type": "int"})", R"("id":5,"version":1)");
    del("/mode");
    EXPECT_EQ(add("b", R"({"type": "int"})"), "id 5 version 1");
}

TEST_F(ApiTest, KeepsVersionsDeletedWhenCompactionDropsAnEarlierDeletionOfTheSubject) {
    put("/mode", R"({"mode":"IMPORT"})");
    add("a", order(1), R"("id":1,"version":5)");
    del("/subjects/a");
    add("a", order(2), R"("id":2,"version":2)");
    EXPECT_EQ(del("/subjects/a"), "[2]");
    compact_and_reload();
    EXPECT_EQ(get("/subjects/a/versions?deletedOnly=true"), "[2,5]");
}

TEST_F(ApiTest, RefusesToCountPastTheLargestIdOrVersion) {
    put("/mode", R"({"mode":"IMPORT"})");
    add("a", order(1), R"("id":2147483647,"version":2147483647)");
    del("/mode");
    EXPECT_EQ(add("a", order(2)), "42205");
    EXPECT_THAT(last.body, HasSubstr("No version is left"));
    EXPECT_EQ(add("b", order(2)), "42205");
    EXPECT_THAT(last.body, HasSubstr("No id is left"));
}

}  // namespace
}  // namespace registry::api

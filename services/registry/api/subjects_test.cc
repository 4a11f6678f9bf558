#include "services/registry/api/api_fixture.h"

namespace registry::api {
namespace {

TEST_F(ApiTest, GivesASchemaOneIdAndOneVersionInEachSubject) {
    EXPECT_EQ(add("a", order(1)), "id 1 version 1");
    EXPECT_EQ(add("a", order(2)), "id 2 version 2");
    EXPECT_EQ(add("a", R"({"fields": [], "doc": "1", "name": "Order", "type": "record"})"),
              "id 1 version 1");
    EXPECT_EQ(log.size(), 2U);
    EXPECT_EQ(add("b", order(2)), "id 2 version 1");
    EXPECT_EQ(add("b", order(3), R"("version":3)"), "42201");
    EXPECT_EQ(add("b", order(3), R"("version":2)"), "id 3 version 2");
    EXPECT_EQ(
        add("b", order(4),
            R"("id":-1,"version":0,"schemaType":null,"references":null,"metadata":null,"x":1)"),
        "id 4 version 3");
}

TEST_F(ApiTest, ReadsVersions) {
    add("a", order(1));
    const std::string registered = post("/subjects/a/versions", order(2));
    EXPECT_THAT(registered, StartsWith(R"({"subject":"a","version":2,"id":2,"guid":")"));
    EXPECT_THAT(registered, Not(HasSubstr("schemaType")));
    for (const std::string version : {"2", "latest", "-1"})
        EXPECT_EQ(get("/subjects/a/versions/" + version), registered);
    EXPECT_EQ(get("/subjects/a/versions/3"), "40402");
    EXPECT_EQ(get("/subjects/b/versions/1"), "40401");
    EXPECT_EQ(find("a", order(1)), "id 1 version 1");
    EXPECT_EQ(find("a", order(3)), "40403");
    EXPECT_EQ(find("b", order(1)), "40401");
}

TEST_F(ApiTest, RejectsInvalidBodiesAndSchemas) {
    for (const std::string& body :
         {std::string("{"), std::string(R"({"schema":{"type":"int"}})"),
          std::string(R"({"schema":"\udc00"})"), std::string(100'000, '[')})
        EXPECT_EQ(send(http::Method::post, "/subjects/a/versions", body), "400")
            << body.substr(0, 40);
    EXPECT_EQ(add("a", ""), "42201");
    EXPECT_EQ(add("a", R"("integer")"), "42201");
    EXPECT_EQ(add("a", order(1), R"("schemaType":"XML")"), "42201");
    EXPECT_TRUE(log.empty());
}

TEST_F(ApiTest, NormalizesOnRequestOrByConfig) {
    const std::string first = R"({"type":"int","b":1,"a":2})";
    const std::string second = R"({"type":"int","a":2,"b":1})";
    add("a", first);
    EXPECT_EQ(find("a?normalize=False", second), "40403");
    EXPECT_EQ(find("a?normalize=True", second), "id 1 version 1");
    put("/config/b", R"({"normalize":true})");
    EXPECT_EQ(add("b", first), "id 2 version 1");
    EXPECT_EQ(add("b", second), "id 2 version 1");
    EXPECT_EQ(get("/schemas/ids/2/schema"), second);
}

TEST_F(ApiTest, KeepsMetadataAndRulesAsPartOfASchema) {
    const std::string more = R"("metadata":{"properties":{"b":"1","a":"2"}},)"
                             R"("ruleSet":{"domainRules":[{"name":"r","expr":"true"}]})";
    add("a", order(1));
    EXPECT_EQ(add("a", order(1), more), "id 2 version 2");
    compact_and_reload();
    EXPECT_THAT(get("/schemas/ids/2"), HasSubstr(more));
    EXPECT_EQ(find("a", order(1),
                   R"("metadata":{"tags":null,"properties":{"a":"2","b":"1"}},)"
                   R"("ruleSet":{"domainRules":[{"expr":"true","name":"r","disabled":false}]})"),
              "id 2 version 2");
    EXPECT_EQ(find("a", order(1), R"("metadata":{"properties":{"a":"3"}})"), "40403");
}

TEST_F(ApiTest, StoresNoNumbersInMetadataOrRules) {
    for (const char* more : {R"("metadata":{"properties":{"a":1e999}})",
                             R"("ruleSet":{"domainRules":[{"params":{"a":0e999}}]})"})
        EXPECT_EQ(add("a", order(1), more), "400") << more;
    add("a", order(1), R"("metadata":{"properties":{"major":2}})");
    EXPECT_THAT(get("/schemas/ids/1"), HasSubstr(R"("metadata":{"properties":{"major":"2"}})"));
}

TEST_F(ApiTest, AcceptsNumbersInQuotes) {
    EXPECT_EQ(add("item", kItem, R"("version":"1")"), "id 1 version 1");
    add("cart", kCart, R"("references":[{"name":"Item","subject":"item","version":"1"}])");
    EXPECT_THAT(get("/subjects/cart/versions/1"), HasSubstr(kItemReference));
    EXPECT_EQ(add("a", order(1), R"("version":"one")"), "400");
}

TEST_F(ApiTest, FindsProtobufInAnyOrderOfFieldsButNotOfMessages) {
    const std::string type = R"("schemaType":"PROTOBUF")";
    const std::string syntax = R"(syntax = "proto3"; package shop; )";
    add("a", syntax + "message A { B b = 1; int32 n = 2; } message B {}", type);
    const std::string generated = syntax + "message A { int32 n = 2; .shop.B b = 1; } message B {}";
    EXPECT_EQ(find("a", generated, type), "id 1 version 1");
    EXPECT_EQ(add("a", generated, type), "id 1 version 1");
    EXPECT_EQ(find("a", get("/schemas/ids/1/schema?format=serialized"), type), "id 1 version 1");
    // Records name their message by its position.
    EXPECT_EQ(find("a", syntax + "message B {} message A { B b = 1; int32 n = 2; }", type),
              "40403");
}

const std::string kProtobufType = R"("schemaType":"PROTOBUF")";

/// A map before the `nested` messages, as a person writes it.
std::string with_map(const std::string& nested) {
    return R"(syntax = "proto3"; message A { map<string, string> tags = 1; )" + nested + "}";
}

/// The same as Java's serializer prints it from generated code. The entry type takes an index.
std::string with_map_entry(const std::string& nested, const std::string& before_entry = "") {
    return R"(syntax = "proto3"; message A { repeated .A.TagsEntry tags = 1; )" + before_entry +
           "message TagsEntry { option map_entry = true; string key = 1; string value = 2; } " +
           nested + "}";
}

TEST_F(ApiTest, AddsAVersionIfAMapEntryShiftsTheIndexOfANestedMessage) {
    const std::string nested = "message B {} ";
    add("a", with_map(nested), kProtobufType);
    EXPECT_EQ(add("a", with_map_entry("", nested), kProtobufType), "id 1 version 1");
    // The shifted index selects no message of version 1.
    EXPECT_EQ(find("a", with_map_entry(nested), kProtobufType), "id 1 version 1");
    EXPECT_EQ(add("a", with_map_entry(nested), kProtobufType), "id 2 version 2");
    EXPECT_EQ(find("a", with_map_entry(nested), kProtobufType), "id 2 version 2");
    EXPECT_EQ(find("a", with_map(nested), kProtobufType), "id 1 version 1");
}

TEST_F(ApiTest, FindsNoVersionThatWouldDecodeANestedMessageAsAnother) {
    const std::string nested = "message B {} message C {} ";
    add("generated", with_map_entry(nested), kProtobufType);
    const std::string descriptor = get("/schemas/ids/1/schema?format=serialized");
    add("a", with_map(nested), kProtobufType);
    EXPECT_EQ(find("a", with_map_entry(nested), kProtobufType), "40403");
    for (const char* subject : {"a", "a?normalize=true"}) {
        EXPECT_EQ(find(subject, descriptor, kProtobufType), "40403");
        EXPECT_THAT(last.body, HasSubstr("Version 1 has the same messages, but a map before"));
    }
    EXPECT_EQ(find("generated", with_map(nested), kProtobufType), "40403");
    add("import.proto", with_map(nested), kProtobufType);
    EXPECT_EQ(find("import.proto", descriptor, kProtobufType), "id 2 version 1");

    // Java's serializer does not count entry types if it asks for normalization.
    EXPECT_EQ(find("a?normalize=true", with_map_entry(nested), kProtobufType), "id 2 version 1");
    EXPECT_EQ(find("generated?normalize=true", with_map_entry(nested), kProtobufType), "40403");
}

TEST_F(ApiTest, ARegisteredDescriptorIsReturnedAsADescriptor) {
    add("a", "message A {}", kProtobufType);
    EXPECT_THAT(last.body, HasSubstr("message A"));
    const std::string descriptor = get("/schemas/ids/1/schema?format=serialized");
    add("b", descriptor, kProtobufType);
    EXPECT_THAT(last.body, HasSubstr(descriptor));
    EXPECT_THAT(get("/subjects/b/versions/1"), HasSubstr("message A"));
}

TEST_F(ApiTest, NormalizationKeepsTheMessageIndexesOfTheSender) {
    const std::string text = with_map_entry("message B {} message C {} ");
    add("generated", text, kProtobufType);
    const std::string descriptor = get("/schemas/ids/1/schema?format=serialized");
    put("/config/a", R"({"normalize":true})");
    EXPECT_EQ(add("a", text, kProtobufType), "id 1 version 1");
    const auto add_normalized = [&](const std::string& schema) {
        return id_and_version(post("/subjects/b/versions?normalize=true", schema, kProtobufType));
    };
    EXPECT_EQ(add_normalized(descriptor), "id 1 version 1");
    EXPECT_EQ(add_normalized(text), "id 2 version 2");
    EXPECT_THAT(get("/schemas/ids/2/schema"), HasSubstr("map<string, string> tags"));
}

TEST_F(ApiTest, ExplainsAnIncompatibility) {
    const std::string changed =
        R"({"type":"record","name":"Order","fields":[{"name":"note","type":"int"}]})";
    add("a", order(1));
    EXPECT_EQ(add("a", changed), "40901");
    EXPECT_EQ(last.status, 409);
    EXPECT_THAT(last.body, HasSubstr("at level BACKWARD: against version 1, Order.note: "));
    EXPECT_EQ(post("/compatibility/subjects/a/versions/latest", changed),
              R"({"is_compatible":false})");
    EXPECT_THAT(post("/compatibility/subjects/a/versions?verbose=true", changed),
                StartsWith(R"({"is_compatible":false,"messages":["against version 1, Order.note)"));
    EXPECT_EQ(post("/compatibility/subjects/a/versions/2", changed), "40402");
    EXPECT_EQ(post("/compatibility/subjects/new/versions/latest?verbose=true", changed),
              R"({"is_compatible":true,"messages":[]})");
    EXPECT_EQ(post("/compatibility/subjects/a/versions/1", "{"), "42201");
    del("/subjects/a");
    EXPECT_EQ(add("a", changed), "id 2 version 2");
}

TEST_F(ApiTest, ComparesInTheDirectionsAndWithTheVersionsOfEachLevel) {
    put("/config", R"({"compatibility":"NONE"})");
    add("a", R"("string")");
    add("a", R"("long")");
    // For int, long, double, and a union of string and long.
    const std::map<std::string, std::string> verdicts = {
        {"NONE", "yyyy"},           {"BACKWARD", "nyyy"},           {"BACKWARD_TRANSITIVE", "nnny"},
        {"FORWARD", "yynn"},        {"FORWARD_TRANSITIVE", "nnnn"}, {"FULL", "nynn"},
        {"FULL_TRANSITIVE", "nnnn"}};
    for (const auto& [level, expected] : verdicts) {
        put("/config", ObjectWriter().text("compatibility", level).finish());
        std::string found;
        for (const char* schema : {R"("int")", R"("long")", R"("double")", R"(["string","long"])"})
            found +=
                post("/compatibility/subjects/a/versions", schema).ends_with("true}") ? 'y' : 'n';
        EXPECT_EQ(found, expected) << level;
    }
}

TEST_F(ApiTest, DeletesAVersionSoftlyThenPermanently) {
    add("a", order(1));
    add("a", order(2));
    EXPECT_EQ(del("/subjects/a/versions/2?permanent=true"), "40407");
    EXPECT_EQ(del("/subjects/a/versions/latest"), "2");
    EXPECT_EQ(del("/subjects/a/versions/2"), "40406");
    EXPECT_EQ(id_and_version(get("/subjects/a/versions/latest")), "id 1 version 1");
    EXPECT_EQ(id_and_version(get("/subjects/a/versions/-1?deleted=true")), "id 1 version 1");
    EXPECT_EQ(get("/subjects/a/versions/2"), "40402");
    EXPECT_THAT(get("/subjects/a/versions/2?deleted=true"), HasSubstr(R"("deleted":true)"));
    EXPECT_EQ(find("a", order(2)), "40403");
    EXPECT_EQ(find("a?deleted=true", order(2)), "id 2 version 2");
    EXPECT_EQ(get("/schemas/ids/2/schema"), order(2));
    EXPECT_EQ(del("/subjects/a/versions/2?permanent=true"), "2");
    EXPECT_EQ(get("/schemas/ids/2"), "40403");
    EXPECT_EQ(del("/subjects/a/versions/2?permanent=true"), "40402");
}

TEST_F(ApiTest, NeverReusesAnIdOrAVersionOfADeletedSubject) {
    add("a", order(1));
    put("/config/a", R"({"compatibility":"FULL"})");
    put("/mode/a", R"({"mode":"READWRITE"})");
    EXPECT_EQ(del("/subjects/a?permanent=true"), "40405");
    EXPECT_EQ(del("/subjects/a"), "[1]");
    EXPECT_EQ(del("/subjects/a"), "40404");
    EXPECT_EQ(id_and_version(get("/subjects/a/versions/latest?deleted=true")), "id 1 version 1");
    EXPECT_EQ(add("a", order(1)), "id 1 version 2");
    EXPECT_EQ(del("/subjects/a"), "[2]");
    EXPECT_EQ(del("/subjects/a?permanent=true"), "[1,2]");
    compact_and_reload();
    EXPECT_EQ(del("/subjects/a"), "40401");
    EXPECT_EQ(get("/config/a"), "40408");
    EXPECT_EQ(get("/mode/a"), "40409");
    EXPECT_EQ(add("a", order(2)), "id 2 version 3");
}

TEST_F(ApiTest, PinsAndProtectsReferences) {
    EXPECT_EQ(add("cart", kCart, kItemReference), "42201");
    add("item", kItem);
    EXPECT_EQ(add("cart", kCart, R"("references":[{"name":"Item","subject":"item","version":-1}])"),
              "id 2 version 1");
    EXPECT_THAT(get("/subjects/cart/versions/1"), HasSubstr(kItemReference));
    EXPECT_EQ(get("/subjects/item/versions/1/referencedby"), "[2]");
    EXPECT_EQ(del("/subjects/item"), "42206");
    EXPECT_EQ(del("/subjects/item/versions/1"), "42206");

    del("/subjects/cart");
    EXPECT_EQ(get("/subjects/item/versions/1/referencedby"), "[]");
    EXPECT_EQ(del("/subjects/item"), "[1]");
    EXPECT_EQ(add("other", kCart, kItemReference), "42201");
    EXPECT_EQ(del("/subjects/item?permanent=true"), "42206");
    del("/subjects/cart?permanent=true");
    EXPECT_EQ(del("/subjects/item?permanent=true"), "[1]");
}

TEST_F(ApiTest, FindsASchemaWhoseReferencesAreWrittenInline) {
    add("item", kItem);
    add("cart", kCart, kItemReference);
    EXPECT_EQ(add("cart", get("/schemas/ids/2/schema?format=resolved")), "id 2 version 1");
}

TEST_F(ApiTest, NormalizesASchemaWhoseReferencesAreWrittenInline) {
    const auto cart = [](std::string_view item) {
        return R"({"type":"record","name":"Cart","fields":[{"name":"item","type":)" +
               std::string(item) +
               R"(},{"name":"sum","type":{"type":"bytes","scale":2,"precision":9,)"
               R"("logicalType":"decimal"}}]})";
    };
    const std::string item = R"({"type":"fixed","name":"Item","size":1,"z":1,"a":2})";
    add("item", item);
    post("/subjects/cart/versions?normalize=true", cart(R"("Item")"), kItemReference);
    EXPECT_EQ(find("cart?normalize=true", cart(item)), "id 2 version 1");
    EXPECT_EQ(id_and_version(post("/subjects/cart/versions?normalize=true", cart(item))),
              "id 2 version 1");
    EXPECT_EQ(find("cart?normalize=true", cart(kItem)), "40403");
}

TEST_F(ApiTest, DistinguishesEqualTextsByTheirReferences) {
    put("/config", R"({"compatibility":"NONE"})");
    add("item", kItem);
    add("item", R"({"type":"fixed","name":"Item","size":1})");
    add("cart", kCart, kItemReference);
    EXPECT_EQ(add("cart", kCart, R"("references":[{"name":"Item","subject":"item","version":2}])"),
              "id 4 version 2");
}

TEST_F(ApiTest, NeedsTheRightToReadAReferencedSubject) {
    add("item", kItem);
    add("cart", kCart, kItemReference);
    hidden = {"cart"};
    EXPECT_EQ(get("/subjects/item/versions/1/referencedby"), "[]");
    hidden = {"item"};
    EXPECT_EQ(add("other", kCart, kItemReference), "40301");
    EXPECT_EQ(post("/compatibility/subjects/cart/versions", kCart, kItemReference), "40301");
}

TEST_F(ApiTest, RefusesARegistrationBeyondEachLimit) {
    put("/config", R"({"compatibility":"FULL_TRANSITIVE"})");
    add("a", order(1));
    add("a", order(2));
    const auto expect = [&](const Options& limited, const char* subject, const char* code) {
        options = limited;
        EXPECT_EQ(add(subject, order(3)), code) << last.body;
    };
    expect({.limits = {.max_bytes = 10}}, "a", "42209");
    expect({.max_comparison_steps = 0}, "a", "42209");
    expect({.max_compared_bytes = order(1).size()}, "a", "42209");
    expect({.max_record_bytes = 100}, "a", "42209");
    expect({.max_versions_per_subject = 2}, "a", "42205");
    expect({.max_versions = 2}, "b", "42205");
    expect({.max_subject_memory_bytes = 1500}, "a", "42205");
    EXPECT_THAT(last.body, HasSubstr("schema.registry.subject.max.bytes"));
    expect({.max_memory_bytes = 1500}, "b", "42205");
    EXPECT_THAT(last.body, HasSubstr("schema.registry.max.bytes"));
    expect({.max_contexts = 1}, ":.eu:a", "42205");
    expect({.max_subject_settings = 1}, "b", "42205");
    EXPECT_EQ(put("/config/b", R"({"compatibility":"NONE"})"), "42205");
    expect({}, "a", "id 3 version 3");
}

TEST_F(ApiTest, AFullSubjectStopsNeitherOthersNorItsOwnProducers) {
    options.max_subject_memory_bytes = 1000;
    add("a", order(1));
    EXPECT_EQ(add("a", order(2)), "42205");
    EXPECT_EQ(add("a", order(1)), "id 1 version 1");
    EXPECT_EQ(add("b", order(2)), "id 2 version 1");
    del("/subjects/a");
    EXPECT_EQ(add("a", order(2)), "42205");
    del("/subjects/a?permanent=true");
    EXPECT_EQ(add("a", order(2)), "id 2 version 2");
}

TEST_F(ApiTest, CountsTheMemoryOfVersionsThatShareASchemaAndOfSettings) {
    const auto growth = [this](const auto& change) {
        const auto before = static_cast<int64_t>(state.counts().memory_bytes);
        change();
        return static_cast<int64_t>(state.counts().memory_bytes) - before;
    };
    const std::string name(700, 'n');
    add("item", kItem);
    add("cart", kCart, kItemReference);
    EXPECT_GT(growth([&] { put("/config/" + name, R"({"compatibility":"NONE"})"); }), 700);
    const int64_t version = growth([&] { add(name, kCart, kItemReference); });
    EXPECT_GT(version, 700);
    EXPECT_EQ(growth([&] { del("/subjects/" + name); }), 0);
    EXPECT_EQ(growth([&] { del("/subjects/" + name + "?permanent=true"); }), -version);

    options.max_memory_bytes = 1;
    EXPECT_EQ(put("/config/other", R"({"compatibility":"NONE"})"), "42205");
    EXPECT_EQ(put("/mode/:.__GLOBAL:", R"({"mode":"READONLY"})"), R"({"mode":"READONLY"})");
}

TEST_F(ApiTest, ForceSkipsOnlyTheCompatibilityCheck) {
    add("a", R"("int")");
    EXPECT_EQ(post("/subjects/a/versions?force=false", R"("string")"), "40901");
    EXPECT_EQ(post("/subjects/a/versions?force=true", R"("integer")"), "42201");
    EXPECT_EQ(id_and_version(post("/subjects/a/versions?force=true", R"("string")")),
              "id 2 version 2");
}

TEST_F(ApiTest, RefusesTagsAndFiltersThatItWouldIgnore) {
    EXPECT_EQ(add("a", order(1), R"("schemaTagsToAdd":[{"tags":["PII"]}])"), "42201");
    EXPECT_EQ(add("a", order(1), R"("schemaTagsToAdd":[],"propagateSchemaTags":false)"),
              "id 1 version 1");
    EXPECT_EQ(get("/schemas?ruleType=CEL"), "400");
    EXPECT_EQ(get("/schemas/ids/1?findTags=PII"), "400");
}

TEST_F(ApiTest, OnlyAnExistingVersionIsServedWithoutALeader) {
    const auto tolerates = [this](const std::string&) {
        return tolerance == LagTolerance::without_leader;
    };
    EXPECT_FALSE(tolerates(add("a", order(1))));
    EXPECT_TRUE(tolerates(add("a", order(1))));
    EXPECT_TRUE(tolerates(find("a", order(1))));
    for (const std::string version : {"1", "1/schema", "latest"})
        EXPECT_TRUE(tolerates(get("/subjects/a/versions/" + version))) << version;
    EXPECT_FALSE(tolerates(find("a", order(2))));
    EXPECT_FALSE(tolerates(post("/compatibility/subjects/a/versions", order(2))));
    for (const char* target :
         {"/subjects/a/versions/2", "/subjects/a/versions", "/subjects", "/config"})
        EXPECT_FALSE(tolerates(get(target))) << target;
}

TEST_F(ApiTest, AnImportedSubjectKeepsItsInvalidNames) {
    const auto with_fields = [](const std::vector<std::string>& names) {
        ArrayWriter fields;
        for (const std::string& name : names)
            fields.json(ObjectWriter()
                            .text("name", name)
                            .text("type", "int")
                            .number("default", 0)
                            .finish());
        return R"({"type":"record","name":"my-server.t.E","fields":)" + fields.finish() + '}';
    };
    put("/mode", R"({"mode":"IMPORT"})");
    add("a", with_fields({"größe"}), R"("id":1)");
    put("/mode", R"({"mode":"READWRITE"})");
    EXPECT_EQ(post("/compatibility/subjects/a/versions", with_fields({"größe", "b"})),
              R"({"is_compatible":true})");
    EXPECT_EQ(add("a", with_fields({"b"})), "id 2 version 2");
    EXPECT_EQ(add("a", with_fields({"größe", "b"})), "id 3 version 3");
    EXPECT_EQ(add("a", with_fields({"größe", "b", "new-name"})), "42201");
    EXPECT_THAT(last.body, HasSubstr("new-name"));
    EXPECT_EQ(add("other", with_fields({"b"})), "42201");
}

TEST_F(ApiTest, FindsTheLatestVersionWithMetadataProperties) {
    const auto latest_with = [this](const std::string& query) {
        return id_and_version(get("/subjects/a/metadata?" + query));
    };
    EXPECT_EQ(latest_with("key=major&value=1"), "40401");
    add("a", order(1), R"("metadata":{"properties":{"major":"1","app":"a b"}})");
    add("a", order(2), R"("metadata":{"properties":{"major":1}})");
    add("a", order(3), R"("metadata":{"tags":{}})");
    add("a", order(4));
    EXPECT_EQ(latest_with("key=major&value=1"), "id 2 version 2");
    EXPECT_EQ(latest_with("key=app&value=a+b&key=major&value=1"), "id 1 version 1");
    EXPECT_EQ(latest_with("key=app&key=major&value=a%20b&value=1"), "id 1 version 1");
    EXPECT_EQ(latest_with("key=major&value=2"), "40403");
    EXPECT_EQ(latest_with("key=major"), "400");
    del("/subjects/a/versions/2");
    EXPECT_EQ(latest_with("key=major&value=1&deleted=true"), "id 1 version 1");
    del("/subjects/a/versions/1");
    EXPECT_EQ(latest_with("key=major&value=1"), "40403");
    EXPECT_EQ(latest_with("key=major&value=1&deleted=true"), "id 2 version 2");
    options.max_compared_bytes = 1;
    EXPECT_EQ(latest_with("key=major&value=1"), "42209");
}

TEST_F(ApiTest, ARequestThatRunsOutOfTimeFailsInsteadOfMissingAVersion) {
    add("a", order(1));
    cache = SchemaCache();
    cache.time_limit() = base::TimeLimit([now = 0.0]() mutable { return now += 4; }, 3);
    EXPECT_EQ(find("a", order(2)), "42209");
    EXPECT_EQ(add("a", order(2)), "42209");
    EXPECT_THAT(last.body, HasSubstr("more than 3 s of CPU time"));
    EXPECT_EQ(log.size(), 1U);
}

TEST_F(ApiTest, ALookUpNamesTheVersionThatDiffersOnlyInMetadata) {
    add("a", order(1), R"("metadata":{"properties":{"major":"1"}})");
    add("a", order(2), R"("metadata":{"properties":{"major":"2"}})");
    EXPECT_EQ(find("a", order(1)), "40403");
    EXPECT_THAT(last.body, HasSubstr("Version 1 differs only in its metadata"));
    EXPECT_EQ(find("a", order(3)), "40403");
    EXPECT_THAT(last.body, HasSubstr("Register it, or add normalize=true"));
}

}  // namespace
}  // namespace registry::api

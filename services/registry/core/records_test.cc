#include "services/registry/core/records.h"

#include <gtest/gtest.h>

#include <fstream>

#include "common/base/source_tree.h"
#include "services/registry/core/guid.h"
#include "services/registry/core/state.h"

namespace registry {
namespace {

std::vector<Record> stored_sample() {
    std::ifstream file(base::source_tree("tests/golden/schemas_records.txt"));
    std::vector<Record> records;
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with('#')) continue;
        const std::string value = line.substr(line.find('\t') + 1);
        records.push_back({line.substr(0, line.find('\t')),
                           value == "null" ? std::nullopt : std::optional(value)});
    }
    return records;
}

TEST(Records, OfTheStoredSampleAreWrittenByteForByte) {
    const std::vector<Record> records = stored_sample();
    ASSERT_GE(records.size(), 13U);
    const auto encode_again = [](const auto& change) {
        if constexpr (requires { encode(change); }) return encode(change);
        else return encode_context(".eu");
    };
    for (const Record& record : records) {
        const auto change = decode_record(record.key, record.value);
        ASSERT_TRUE(change.ok()) << record.key;
        const Record again = std::visit(encode_again, *change);
        EXPECT_EQ(again.key, record.key);
        EXPECT_EQ(again.value, record.value);
    }
}

TEST(Records, OfTheStoredSampleKeepTheirMeaning) {
    State state;
    for (const Record& record : stored_sample())
        ASSERT_TRUE(state.apply(record.key, record.value).ok());
    ASSERT_EQ(state.counts().versions, 4U);
    EXPECT_EQ(state.find("orders-value", 1)->schema->text, R"("string")");
    EXPECT_TRUE(state.find("orders-value", 2)->deleted);
    EXPECT_EQ(state.highest_version("orders-value"), 4);
    EXPECT_EQ(state.highest_id("."), 5);
    EXPECT_EQ(state.highest_id(".eu"), 8);
    const Version& referrer = *state.find(":.eu:b", 3);
    EXPECT_TRUE(referrer.deleted);
    EXPECT_EQ(referrer.schema->type, SchemaType::Protobuf);
    EXPECT_EQ(guid_text(referrer.schema->guid), "00010203-0405-0607-0809-0a0b0c0d0e0f");
    EXPECT_EQ(state.find_referrer(*state.find(":.eu:a/ü.proto", 1), [](auto&) { return true; }),
              &referrer);
    EXPECT_EQ(state.settings("")->config, Config{Compatibility::full});
    EXPECT_EQ(state.settings("orders-value")->config, (Config{Compatibility::none, true, true}));
    EXPECT_EQ(state.settings(":.eu:")->mode, Mode::import);
}

TEST(Records, OfOtherRegistriesMayHaveNullsUnknownFieldsAndAnyOrder) {
    const auto config =
        decode_record(R"({"subject":null,"magic":0,"keytype":"CONFIG"})",
                      R"({"alias":"x","normalize":null,"compatibilityLevel":"NONE"})");
    ASSERT_TRUE(config.ok());
    EXPECT_EQ(std::get<ConfigChanged>(*config).scope, "");
    EXPECT_EQ(std::get<ConfigChanged>(*config).config, Config{Compatibility::none});

    const auto version =
        decode_record(R"({"keytype":"SCHEMA","subject":"a","version":1,"magic":0})",
                      R"({"schema":"\"int\"","id":3,"references":null,"ts":1})");
    ASSERT_TRUE(version.ok());
    EXPECT_EQ(std::get<Version>(*version).id, 3);
}

TEST(Records, OfUnknownTypesHaveNoEffect) {
    EXPECT_EQ(decode_record(R"({"keytype":"NOOP","magic":0})", std::nullopt)->index(), 0U);
    EXPECT_EQ(decode_record(R"({"keytype":"LATER","magic":0})", "not JSON")->index(), 0U);
}

TEST(Records, ThatAreMalformedAreReported) {
    const std::string key = R"({"keytype":"SCHEMA","subject":"a","version":1,"magic":1})";
    const std::vector<Record> malformed = {
        {"", "{}"},
        {"[]", "{}"},
        {R"({"keytype":"SCHEMA","subject":"a"})", std::nullopt},
        {R"({"keytype":"MODE"})", R"({"mode":"OTHER"})"},
        {R"({"keytype":"CONFIG"})", R"({"compatibilityLevel":"OTHER"})"},
        {key, R"({"id":1})"},
        {key, R"({"id":4294967297,"schema":"x"})"},
        {key, R"({"id":1,"schema":"x","schemaType":"XML"})"},
        {key, R"({"id":1,"schema":"x","references":[1]})"},
        {key, "{\"id\":1,\"schema\":\"\xff\"}"},
        {key, std::string(100'000, '[')},
    };
    for (const Record& record : malformed)
        EXPECT_TRUE(absl::IsDataLoss(decode_record(record.key, record.value).status()))
            << record.key << record.value.value_or("").substr(0, 80);
}

}  // namespace
}  // namespace registry

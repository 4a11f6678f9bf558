#include "services/registry/formats/schema.h"

#include <gmock/gmock.h>

#include "services/registry/formats/frame.h"

namespace registry {
namespace {

using testing::ContainsRegex;

std::string outcome(const SchemaSource& source, const Limits& limits) {
    return parse_schema(SchemaType::Avro, source, limits).status().ToString();
}

TEST(Schema, ReferencesCountTowardsTheLimits) {
    const std::vector<ResolvedReference> two = {{"a", "\"int\""}, {"b", "\"int\""}};
    EXPECT_EQ(outcome({"\"int\"", two}, {.max_bytes = 15, .max_references = 2}), "OK");
    EXPECT_THAT(outcome({"\"int\"", two}, {.max_bytes = 14}),
                ContainsRegex("EXHAUSTED.* 15 bytes with its references"));
    EXPECT_THAT(outcome({"\"int\"", two}, {.max_references = 1}),
                ContainsRegex("EXHAUSTED.* 2 direct and indirect references"));
}

TEST(Schema, RejectsANewSchemaWhoseStoredTextWouldExceedALimit) {
    const std::string text = R"({"type":"int","max":1e6})";
    EXPECT_EQ(outcome({text, {}, Strictness::Stored}, {.max_bytes = text.size()}), "OK");
    EXPECT_THAT(outcome({text}, {.max_bytes = text.size()}),
                ContainsRegex("EXHAUSTED.* would be stored"));
}

TEST(Schema, AnotherTypeIsIncompatible) {
    const SchemaPtr avro = parse_schema(SchemaType::Avro, {"\"string\""}).value();
    const SchemaPtr json = parse_schema(SchemaType::Json, {R"({"type":"string"})"}).value();
    Budget budget;
    const Incompatibilities found = json->incompatibilities(*avro, {}, budget).value();
    ASSERT_EQ(found.size(), 1u);
    EXPECT_EQ(found[0].cause, "the new schema is JSON, but the old schema is AVRO");
}

TEST(Frame, IsAZeroByteAndABigEndianId) {
    using namespace std::string_view_literals;
    const base::Bytes bytes = with_frame(0x01020304, base::as_bytes("ab"));
    EXPECT_EQ(base::as_text(bytes), "\0\1\2\3\4ab"sv);
    const Framed framed = read_frame(bytes).value();
    EXPECT_EQ(framed.schema_id, 0x01020304);
    EXPECT_EQ(base::as_text(framed.payload), "ab");
    EXPECT_TRUE(read_frame(base::View(bytes).first(5)));
    EXPECT_FALSE(read_frame(base::View(bytes).first(4)));
    EXPECT_FALSE(read_frame(base::View(bytes).subspan(1)));
}

}  // namespace
}  // namespace registry

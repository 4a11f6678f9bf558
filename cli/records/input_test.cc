#include "cli/records/input.h"

#include <gtest/gtest.h>

#include <sstream>

#include "cli/terminal/record_text.h"

namespace cli {
namespace {

std::vector<std::string> input_lines(const std::string& text) {
    std::istringstream in(text);
    LineReader reader(in, 1 << 20);
    std::vector<std::string> out;
    while (const auto line = reader.next().value()) out.push_back(*line);
    return out;
}

TEST(ParseRecordJson, InvertsRecordJson) {
    RecordView view;
    view.partition = 3;
    view.timestamp = 1'700'000'000'000;
    view.key = std::string_view("\xff\0", 2);
    view.value = "";
    view.headers = {{"a", "1"}, {"a", std::nullopt}, {"", ""}, {"\xfe", "\xfd"}};
    const InputRecord expected{
        .key = std::string("\xff\0", 2),
        .value = "",
        .headers = {{"a", "1"}, {"a", std::nullopt}, {"", ""}, {"\xfe", "\xfd"}},
        .partition = 3,
        .timestamp = 1'700'000'000'000};
    EXPECT_EQ(parse_record_json(record_json(view)).value(), expected);
}

TEST(ParseRecordJson, NeedsOnlyTheValue) {
    EXPECT_EQ(parse_record_json(R"({"value": null, "timestamp": -1})").value(), InputRecord{});
}

TEST(ParseRecordJson, RejectsMalformedOrLossyInput) {
    for (const char* line :
         {"hello", "[]", "{", R"({"key": "k"})", R"({"value": {"id": 1}})",
          R"({"value": "", "header": []})", R"({"value_base64": "?"})", R"({"value_base64": null})",
          R"({"value": "", "headers": {"a": "1"}})", R"({"value": "", "headers": [{"value": ""}]})",
          R"({"value": "", "headers": [1]})", R"({"value": "", "partition": 4294967296})",
          R"({"value": "", "partition": -2})", R"({"value": "", "timestamp": 1.5})",
          R"({"value": "", "timestamp": 18446744073709551615})", "{\"value\": \"\xff\"}"})
        EXPECT_TRUE(absl::IsFailedPrecondition(parse_record_json(line).status())) << line;
}

TEST(ParseRecordJson, ReadsDecodedKeysAndValuesAsTheyWereWritten) {
    const RecordView written{.key = "null",
                             .value = R"({"z":9007199254740993,"a":12345678901234567.80})",
                             .key_schema = SchemaTag{1},
                             .value_schema = SchemaTag{2, "shop.Order"}};
    const auto read = parse_record_json(record_json(written));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->key, written.key);
    EXPECT_EQ(read->value, written.value);
    EXPECT_EQ(read->key_schema, written.key_schema);
    EXPECT_EQ(read->value_schema, written.value_schema);
}

TEST(ParseRecordJson, AValueToEncodeIsJsonOrItsText) {
    const EncodedParts value{.value = true};
    EXPECT_EQ(parse_record_json(R"({"value": [1]})", value)->value, "[1]");
    EXPECT_EQ(parse_record_json(R"({"value": "[1]"})", value)->value, "[1]");
    EXPECT_EQ(parse_record_json(R"({"value": null})", value)->value, std::nullopt);
    EXPECT_FALSE(parse_record_json(R"({"key": [1], "value": null})", value).ok());
    const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');
    EXPECT_FALSE(parse_record_json(R"({"value": )" + deep + "}", value).ok());
}

TEST(LineReader, RemovesLineEndsAndAByteOrderMark) {
    EXPECT_EQ(input_lines("\xEF\xBB\xBFx\r\n\r\n\ny\rz\nlast"),
              (std::vector<std::string>{"x", "", "", "y\rz", "last"}));
    EXPECT_TRUE(input_lines("").empty());
}

TEST(LineReader, KeepsLongAndBinaryLines) {
    for (const size_t size : {4094U, 4095U, 4096U, 8190U, 10'000U}) {
        const std::string line(size, '\0');
        EXPECT_EQ(input_lines(line + '\n' += line), (std::vector{line, line})) << size;
    }
}

TEST(LineReader, BoundsALine) {
    std::istringstream in(std::string(100'000, 'x'));
    EXPECT_TRUE(absl::IsResourceExhausted(LineReader(in, 5000).next().status()));
    EXPECT_LT(in.rdbuf()->pubseekoff(0, std::ios::cur, std::ios::in), 10'000);
}

}  // namespace
}  // namespace cli

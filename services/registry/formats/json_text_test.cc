#include "services/registry/formats/json_text.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace registry {
namespace {

/// The minified text, or the error.
std::string reprinted(std::string_view text, KeyOrder order = KeyOrder::AsParsed) {
    const auto value = parse_json(text, {.max_depth = 3, .max_nodes = 10});
    if (!value.ok()) return value.status().ToString();
    std::string out;
    append_json(out, *value, order);
    return out;
}

TEST(JsonText, KeepsOrSortsKeys) {
    const std::string text = R"({"b": 1, "a": [{"d": null, "c": false}], "b": {}})";
    EXPECT_EQ(reprinted(text), R"({"b":{},"a":[{"d":null,"c":false}]})");
    EXPECT_EQ(reprinted(text, KeyOrder::Sorted), R"({"a":[{"c":false,"d":null}],"b":{}})");
}

TEST(JsonText, WritesNumbersAndStringsAsJackson) {
    EXPECT_EQ(reprinted("[1e2, 0.001, 0.0001, 9999999.5, 1e7, -1.25e100, -0.0, -5]"),
              "[100.0,0.001,1.0E-4,9999999.5,1.0E7,-1.25E100,-0.0,-5]");
    EXPECT_EQ(reprinted("18446744073709551615"), "18446744073709551615");
    EXPECT_EQ(reprinted(R"("\u00e9\/\u001f\n\"\\")"), R"("é/\u001F\n\"\\")");
}

TEST(JsonText, EnforcesLimitsExactly) {
    EXPECT_EQ(reprinted("[[[]]]"), "[[[]]]");
    EXPECT_THAT(reprinted("[[[[]]]]"), testing::ContainsRegex("EXHAUSTED.* 3 levels"));
    EXPECT_EQ(reprinted("[1,2,3,4,5,6,7,8,9]"), "[1,2,3,4,5,6,7,8,9]");
    EXPECT_THAT(reprinted("[0,1,2,3,4,5,6,7,8,9]"),
                testing::ContainsRegex("EXHAUSTED.* 10 values"));
}

TEST(JsonText, AnInputRecordLosesNothing) {
    const std::string text = R"({"a":[12.50,1e2,123456789012345678901234567890],"b":{"a":1}})";
    std::string out;
    append_json(out, parse_input_record(text).value());
    EXPECT_EQ(out, text);
    EXPECT_EQ(parse_input_record(R"([{"a":1,"a":1}])").status(),
              base::invalid(R"(an object has the key "a" twice; remove one)"));
}

TEST(JsonText, FindsTheIntegerThatEqualsALiteral) {
    const std::pair<const char*, const char*> cases[] = {
        {"1200.0", "1200"},
        {"-12E+2", "-1200"},
        {"0.0e-9", "0"},
        {"1200e-2", "12"},
        {"18446744073709551615.0", "18446744073709551615"},
        {"-9223372036854775808.0", "-9223372036854775808"},
        {"18446744073709551616", "null"},
        {"1201e-2", "null"},
        {"1.0000000000000000001", "null"},
        {"1e-99999999999", "null"},
        {"1e300", "null"},
    };
    for (const auto& [literal, integer] : cases)
        EXPECT_EQ(exact_integer(parse_input_record(literal).value()).dump(), integer) << literal;
}

TEST(JsonText, RejectsInvalidText) {
    using namespace std::string_view_literals;
    for (const std::string_view text :
         {""sv, "1 2"sv, "1\0x"sv, "\"\xff\""sv, "1e999"sv, "/**/1"sv})
        EXPECT_THAT(reprinted(text), testing::StartsWith("INVALID_ARGUMENT: invalid JSON: "));
}

}  // namespace
}  // namespace registry

#include "registry/formats/json_text.h"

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

TEST(JsonText, RejectsInvalidText) {
    using namespace std::string_view_literals;
    for (const std::string_view text :
         {""sv, "1 2"sv, "1\0x"sv, "\"\xff\""sv, "1e999"sv, "/**/1"sv})
        EXPECT_THAT(reprinted(text), testing::StartsWith("INVALID_ARGUMENT: invalid JSON: "));
}

}  // namespace
}  // namespace registry

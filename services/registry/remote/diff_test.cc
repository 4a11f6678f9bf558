#include "services/registry/remote/diff.h"

#include <gtest/gtest.h>

namespace registry::remote {
namespace {

std::string changed_lines(const std::vector<DiffLine>& lines) {
    std::string out;
    for (const auto& [mark, text] : lines)
        if (mark != ' ') out += mark + text + "\n";
    return out;
}

RegisteredSchema record_with(const std::string& fields) {
    return {.text = R"({"type":"record","name":"R","fields":[)" + fields + "]}"};
}

TEST(SchemaDiff, PrintsOneFieldALine) {
    EXPECT_EQ(readable_text(record_with(R"({"name":"a","type":["null","int"]})")), R"({
  "type": "record",
  "name": "R",
  "fields": [
    {"name": "a", "type": ["null", "int"]}
  ]
}
)");
    const std::string doc(100, 'x');
    EXPECT_NE(readable_text(record_with(R"({"name":"a","doc":")" + doc + R"("})"))
                  .find("    {\n      \"name\": \"a\",\n      \"doc\": \"" + doc + "\"\n    }\n"),
              std::string::npos);
    EXPECT_EQ(readable_text({.text = "{broken"}), "{broken\n");
}

TEST(SchemaDiff, KeepsAllDigitsOfANumber) {
    EXPECT_EQ(readable_text({.text = R"({"maximum":99999999999999999999.99})"}),
              "{\n  \"maximum\": 99999999999999999999.99\n}\n");
}

TEST(SchemaDiff, AnAppendedFieldIsOneLine) {
    const auto lines =
        diff_schemas(record_with(R"({"name":"a"})"), record_with(R"({"name":"a"},{"name":"b"})"));
    EXPECT_EQ(changed_lines(lines), "+    {\"name\": \"b\"}\n");
}

TEST(SchemaDiff, ShowsAChangedReference) {
    RegisteredSchema from = record_with(""), to = from;
    from.references = {{"C", "customer", 1}};
    to.references = {{"C", "customer", 2}};
    EXPECT_EQ(changed_lines(diff_schemas(from, to)),
              "-reference C: customer version 1\n+reference C: customer version 2\n");
}

TEST(SchemaDiff, KeepsCommonLinesBetweenChanges) {
    const std::vector<DiffLine> expected{{' ', "a"}, {'-', "b"}, {'+', "x"}, {' ', "c"},
                                         {'-', "d"}, {' ', "e"}, {'+', "y"}};
    EXPECT_EQ(diff_lines("a\nb\nc\nd\ne\n", "a\nx\nc\ne\ny\n"), expected);
    EXPECT_EQ(changed_lines(diff_lines("a\na\n", "a\n")), "-a\n");
    EXPECT_EQ(changed_lines(diff_lines("", "a")), "+a\n");
}

TEST(SchemaDiff, ReplacesTheWholeMiddleOfAHugeChange) {
    std::string middle;
    for (int i = 0; i < 3000; ++i) middle += std::to_string(i) + "\n";
    const auto lines = diff_lines("top\na\n" + middle + "b\n", "top\nc\n" + middle + "d\n");
    EXPECT_EQ(lines.size(), 1 + 2 * 3002);
}

}  // namespace
}  // namespace registry::remote

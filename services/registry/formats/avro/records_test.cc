#include <array>

#include "services/registry/formats/avro/test_schemas.h"

namespace registry::avro::test {
namespace {

const std::string kLongs = "{'type':'array','items':'long'}";
const std::string kList = with_field("['null','R']");
const std::string kSuit = "{'type':'enum','name':'a.E','symbols':['A','B']}";

TEST(AvroRecords, ConvertsEachTypeBothWays) {
    const std::array<std::string, 3> cases[] = {
        {"'null'", "null", ""},
        {"'boolean'", "true", "01"},
        {"'int'", "-2147483648", "ffffffff0f"},
        {"'long'", "9223372036854775807", "feffffffffffffffff01"},
        {"'float'", "0.1", "cdcccc3d"},
        {"'float'", "3.4028235E38", "ffff7f7f"},
        {"'double'", "'-Infinity'", "000000000000f0ff"},
        {"'double'", "'NaN'", "000000000000f87f"},
        {"'string'", "'é\\n'", "06c3a90a"},
        {with_field("'bytes'"), "{'f':'\\u0000ÿ'}", "0400ff"},
        {"'bytes'", "'no length'", "6e6f206c656e677468"},
        {"{'type':'fixed','name':'F','size':2}", "'aé'", "61e9"},
        {kLongs, "[3,27]", "04063600"},
        {kLongs, "[]", "00"},
        {"{'type':'map','values':'int'}", "{'b':1,'a':2}", "0402620202610400"},
        {"['null'," + kSuit + "]", "{'a.E':'B'}", "0202"},
        {kList, "{'f':{'R':{'f':null}}}", "0200"},
    };
    for (const auto& [type, value, hex] : cases) {
        EXPECT_EQ(encoded(type, value), hex) << type;
        EXPECT_EQ(schema(type)->to_json(from_hex(hex)).value(), json(value));
        EXPECT_EQ(schema(type)->validate(from_hex(hex)), base::ok());
    }
}

TEST(AvroRecords, ReadsSeveralBlocksAndBlocksWithASize) {
    EXPECT_EQ(schema(kLongs)->to_json(from_hex("02020304040600")).value(), "[1,2,3]");
}

TEST(AvroRecords, RejectsAnInvalidPayloadWithThePath) {
    const std::array<std::string, 3> cases[] = {
        {"'int'", "0200", "int: the value ends after 1 of 2 bytes"},
        {"'int'", "ffffffff1f", "the int at byte 0 is invalid"},
        {"'boolean'", "02", "must be 0 or 1, not 2"},
        {"'double'", "0000", "needs 8 bytes, but only 2 remain"},
        {"'string'", "01", "the length -1 is negative"},
        {"'string'", "feffffffffffffffff01", "but only 0 remain"},
        {"'string'", "02ff", "not UTF-8"},
        {kSuit, "04", "the index is 2, but the enum has 2 choices"},
        {kList, "0201", "R.f.f: the index is -1"},
        {with_field(kLongs), "0402", "R.f[1]: the data ends before the long"},
        {kLongs, "01040200", "a block declares 2 bytes, but has 1"},
        {kLongs, "ffffffffffffffffff01", "block count"},
    };
    for (const auto& [type, hex, message] : cases) {
        EXPECT_THAT(schema(type)->validate(from_hex(hex)), is_invalid(message));
        EXPECT_THAT(schema(type)->to_json(from_hex(hex)).status(), is_invalid(message));
    }
}

TEST(AvroRecords, BoundsValuesThatTakeNoBytes) {
    const auto nulls = schema("{'type':'array','items':'null'}");
    EXPECT_EQ(nulls->validate(from_hex("c80100")), base::ok());
    EXPECT_THAT(nulls->validate(from_hex("feffffffffffffff7f00")), exceeds("1320 values"));
    const auto tree = schema("[" + doubling_records(60, "") + "]");
    EXPECT_THAT(tree->validate(from_hex("78")), exceeds("1032 values"));
}

TEST(AvroRecords, BoundsTheDepthAlikeInBothDirections) {
    const auto list = schema(kList);
    base::Bytes payload(kMaxRecordDepth, std::byte{2});
    payload.back() = std::byte{0};
    const std::string text = list->to_json(payload).value();
    EXPECT_EQ(list->from_json(text, "").value(), payload);
    payload.insert(payload.begin(), std::byte{2});
    EXPECT_THAT(list->validate(payload), exceeds("200 levels"));
    EXPECT_THAT(list->from_json("{\"f\":" + text + "}", "").status(), exceeds("too deep"));
    EXPECT_THAT(schema(with_field("'R'"))->validate({}), exceeds("200 levels"));
}

TEST(AvroRecords, BoundsTheJsonText) {
    const auto raw = schema("'bytes'");
    const base::Bytes payload(kMaxRecordJsonBytes + 1);
    EXPECT_EQ(raw->validate(payload), base::ok());
    EXPECT_THAT(raw->to_json(payload).status(), exceeds("bytes of JSON"));
    EXPECT_THAT(raw->from_json(base::as_text(payload), "").status(), exceeds("bytes of JSON"));
}

TEST(AvroRecords, APlainValueTakesTheBranchThatKeepsIt) {
    EXPECT_EQ(encoded("['null','string']", "'a'"), "020261");
    EXPECT_EQ(encoded("['float','double','int','long']", "1"), "0402");
    EXPECT_EQ(encoded("['float','double','int','long']", "2147483648"), "068080808010");
    EXPECT_EQ(encoded("['float','double']", "0.5"), "02000000000000e03f");
    EXPECT_EQ(encoded("['double','bytes','string']", "'NaN'"), "04064e614e");
    EXPECT_EQ(encoded("[" + record("", "Empty") + "," + with_field("'int'") + "]", "{'f':1}"),
              "0202");
    // As a wrapped value this would be invalid, so it is a map with the key "map".
    EXPECT_EQ(encoded("['null',{'type':'map','values':'int'}]", "{'map':1}"), "0202066d61700200");
}

TEST(AvroRecords, AWholeNumberFitsAnIntegerUnlessABranchFitsItAsItIs) {
    EXPECT_EQ(encoded("'int'", "1200.0"), encoded("'int'", "1200"));
    EXPECT_EQ(encoded("'long'", "-9007199254740993.0"), encoded("'long'", "-9007199254740993"));
    EXPECT_EQ(encoded("['null','string','int']", "12e0"), "0418");
    EXPECT_EQ(encoded("['int','float']", "1.0"), "020000803f");
}

TEST(AvroRecords, AMissingFieldGetsItsDefault) {
    EXPECT_EQ(encoded(with_field("['null','int']", ",'default':null"), "{}"), "00");
    EXPECT_EQ(encoded(with_field("['float','int']", ",'default':1"), "{}"), "000000803f");
    EXPECT_EQ(encoded(with_field(record("", "S"), ",'default':{'unknown':1}"), "{}"), "");
}

TEST(AvroRecords, RejectsInvalidJsonWithThePath) {
    const std::string order = record(
        "{'name':'lines','type':['null','int',{'type':'array','items':" + with_field("'int'") +
            "}]}",
        "Order");
    const std::array<std::string, 3> cases[] = {
        {order, "{'lines':[{'f':1},{'f':'x'}]}", "Order.lines[1].f: expected int, not 'x'"},
        {order, "{'lines':[{}]}", "Order.lines[0].f: the field is missing, and has no default"},
        {order, "{'line':null}", "Order.line: record Order has no such field"},
        {order, "{'lines':true}", "Order.lines: expected [null, int, array], not true"},
        {order, "{'lines':{'int':1.5}}", "Order.lines: expected int, not 1.5"},
        {"['null'," + kSuit + "]", "'C'", "union: expected enum a.E (A, B), not 'C'"},
        {"{'type':'map','values':'int'}", "{'k':null}", "map.k: expected int, not null"},
        {"'long'", "9223372036854775808", "long: expected long, not 9223372036854775808"},
        {"'float'", "1e39", "float: expected float, not 1e39"},
        {"'int'", "2147483648.0", "int: expected int, not 2147483648.0"},
        {with_field("'int'"), "{'f':1,'f':2}", "an object has the key 'f' twice; remove one"},
        {"'bytes'", "'€'", "bytes: expected bytes (a string of characters up to U+00FF), not '€'"},
        {"{'type':'fixed','name':'F','size':2}", "'a'",
         "F: expected fixed F (a string of 2 characters up to U+00FF), not 'a'"},
    };
    for (const auto& [type, value, message] : cases) EXPECT_EQ(encoded(type, value), json(message));
}

TEST(AvroRecords, BoundsTheSearchThroughAmbiguousUnions) {
    const std::string inner = record("{'name':'f','type':['R','S']}", "S");
    std::string value = "1";
    for (int i = 0; i < 60; ++i) value.insert(0, "{\"f\":").append("}");
    EXPECT_THAT(schema(with_field("['R'," + inner + "]"))->from_json(value, "").status(),
                exceeds("ambiguous unions"));
}

TEST(AvroRecords, TheRecordNameOfAUnionIsThatOfTheBranch) {
    EXPECT_EQ(schema(record("", "shop.Order"))->record_name({}).value(), "shop.Order");
    const auto events = schema("[" + record("", "a.Paid") + "," + record("", "a.Sent") + "]");
    EXPECT_EQ(events->record_name(from_hex("02")).value(), "a.Sent");
    EXPECT_THAT(events->record_name(from_hex("04")).status(), is_invalid("the index is 2"));
}

}  // namespace
}  // namespace registry::avro::test

#include <random>

#include "common/base/protobuf.h"
#include "services/registry/formats/protobuf/testing.h"

namespace registry::protobuf {
namespace {

base::Bytes from_hex(std::string hex) {
    std::erase(hex, ' ');
    const std::string bytes = absl::HexStringToBytes(hex);
    const base::View view = base::as_bytes(bytes);
    return {view.begin(), view.end()};
}

/// These return the error's message in place of a result.
std::string decoded(const SchemaPtr& schema, const base::Bytes& payload) {
    const auto json = schema->to_json(payload);
    return json.ok() ? *json : base::message(json.status());
}
std::string round_trip(const SchemaPtr& schema, const std::string& json, const char* name = "") {
    const auto payload = schema->from_json(json, name);
    return payload.ok() ? decoded(schema, *payload) : base::message(payload.status());
}

SchemaPtr with_fields(const std::string& fields) {
    std::string imports;
    for (const char* name : {"any", "duration", "field_mask", "struct", "timestamp", "wrappers"})
        imports += fmt::format("import 'google/protobuf/{}.proto'; ", name);
    return parsed(proto3(imports + "message A { " + fields +
                         " } message B { int32 n = 1; int32 m = 2; } enum E { Z = 0; Y = 1; }"));
}

TEST(ProtobufRecords, MessageIndexesSelectTheType) {
    const SchemaPtr schema =
        parsed(proto3("package p; message A {} message B { message C {} message D {} }"));
    const auto name = [&](const std::string& hex) {
        const auto found = schema->record_name(from_hex(hex));
        return found.ok() ? *found : base::message(found.status());
    };
    EXPECT_EQ(name("00"), "p.A");
    EXPECT_EQ(name("02 00"), "p.A");
    EXPECT_EQ(name("04 02 02 ff"), "p.B.D");
    EXPECT_EQ(name("02 04"), "the schema has no message with the index 2");
    EXPECT_EQ(name("04 00 00"), "p.A has no message with the index 0");
    for (const char* hex : {"", "01", "02 01", "04 02", "80", "fe ff ff ff 0f"})
        EXPECT_THAT(name(hex), HasSubstr("does not start with Protobuf's message indexes")) << hex;

    EXPECT_EQ(*schema->from_json("{}", ""), from_hex("00"));
    for (const char* message : {"B.D", "p.B.D", ".p.B.D"})
        EXPECT_EQ(*schema->from_json("{}", message), from_hex("04 02 02"));
    EXPECT_EQ(round_trip(schema, "{}", "google.type.Date"),
              "the schema has no message google.type.Date; it has p.A, p.B");
    EXPECT_EQ(round_trip(parsed("enum E { A = 1; }"), "{}"), "the schema has no message");
}

struct Encoding {
    std::string type;
    std::string hex;
    std::string json;
};

TEST(ProtobufRecords, ConvertsEachType) {
    const std::vector<Encoding> encodings = {
        {"int32", "08 feffffffffffffffff01", "-2"},
        {"int64", "08 feffffffffffffffff01", R"("-2")"},
        {"uint32", "08 ffffffff0f", "4294967295"},
        {"uint64", "08 ffffffffffffffffff01", R"("18446744073709551615")"},
        {"sint32", "08 ffffffff0f", "-2147483648"},
        {"sint64", "08 03", R"("-2")"},
        {"fixed32", "0d feffffff", "4294967294"},
        {"sfixed32", "0d feffffff", "-2"},
        {"fixed64", "09 0100000001000000", R"("4294967297")"},
        {"sfixed64", "09 feffffffffffffff", R"("-2")"},
        {"float", "0d cdcccc3d", "0.1"},
        {"double", "09 000000000000f0ff", R"("-Infinity")"},
        {"bool", "08 01", "true"},
        {"string", "0a 03 c3a9 0a", R"("é\n")"},
        {"bytes", "0a 01 ff", R"("/w==")"},
        {"E", "08 01", R"("Y")"},
        {"E", "08 07", "7"},
        {"B", "0a 02 0801", R"({"n":1,"m":0})"},
        {"repeated string", "0a 01 5b 0a 00", R"(["[",""])"},
        {"map<sint32, E>", "0a 04 0801 1001", R"({"-1":"Y"})"},
        {"google.protobuf.Timestamp", "0a 06 0801 10c0843d", R"("1970-01-01T00:00:01.001Z")"},
        {"google.protobuf.Duration", "0a 02 0803", R"("3s")"},
        {"google.protobuf.FieldMask", "0a 08 0a03615f62 0a0163", R"("aB,c")"},
        {"google.protobuf.Int64Value", "0a 02 0805", R"("5")"},
        {"google.protobuf.Struct", "0a 0d 0a0b 0a016b 1206 3204 0a02 0800", R"({"k":[null]})"},
        {"google.protobuf.Any",
         "0a 1d 0a15 747970652e676f6f676c65617069732e636f6d2f42 1204 0801 1002",
         R"({"@type":"type.googleapis.com/B","n":1,"m":2})"},
    };
    for (const Encoding& one : encodings) {
        SCOPED_TRACE(one.type);
        const SchemaPtr schema = with_fields(one.type + " a_b = 1;");
        const base::Bytes payload = from_hex("00" + one.hex);
        EXPECT_EQ(decoded(schema, payload), R"({"aB":)" + one.json + "}");
        for (const std::string key : {R"({"aB":)", R"({"a_b":)"})
            EXPECT_EQ(schema->from_json(key + one.json + "}", "").value_or(base::Bytes()), payload);
    }
}

TEST(ProtobufRecords, EqualRecordsHaveTheBytesThatSerializersWrite) {
    const SchemaPtr schema =
        with_fields("int32 n = 1; repeated int32 r = 2; map<int32, int32> m = 3; string s = 4;");
    EXPECT_EQ(*schema->from_json(R"({"s":"","m":{"2":1,"1":1},"r":[1,2],"n":3})", ""),
              from_hex("00 0803 1202 0102 1a04 0801 1001 1a04 0802 1001"));
}

TEST(ProtobufRecords, DecodesUnusualEncodings) {
    const std::vector<Encoding> encodings = {
        {"int32", "08 01 08 02", "2"},
        {"repeated int32", "0a 02 0102 08 03 0a 00", "[1,2,3]"},
        {"repeated fixed32", "0a 08 01000000 02000000", "[1,2]"},
        {"B", "0a 02 0801 0a 02 1002", R"({"n":1,"m":2})"},
        {"map<bool, B>", "0a 04 1202 0801 0a 02 0801 0a 00",
         R"({"false":{"n":0,"m":0},"true":{"n":0,"m":0}})"},
        {"google.protobuf.Timestamp", "0a 07 08 808080808020",
         R"({"seconds":"1099511627776","nanos":0})"},
        {"google.protobuf.Value", "0a 00", "null"},
        {"google.protobuf.Any", "0a 00", "{}"},
        {"google.protobuf.Any", "0a 07 0a022f58 1201ff", R"({"@type":"/X","value":"/w=="})"},
    };
    for (const Encoding& one : encodings)
        EXPECT_EQ(decoded(with_fields(one.type + " a = 1;"), from_hex("00" + one.hex)),
                  R"({"a":)" + one.json + "}");
}

TEST(ProtobufRecords, ShowsAbsentFieldsUnlessTheyHavePresence) {
    const SchemaPtr schema = with_fields(
        "string a = 1; repeated B b = 2; map<string, B> c = 3; E d = 4; optional bool e = 5; "
        "B f = 6; oneof o { bool g = 7; bool h = 8; }");
    EXPECT_EQ(decoded(schema, from_hex("00")), R"({"a":"","b":[],"c":{},"d":"Z"})");
    EXPECT_EQ(decoded(schema, from_hex("00 2800 4001 3800")),
              R"({"a":"","b":[],"c":{},"d":"Z","e":false,"g":false})");
}

TEST(ProtobufRecords, ConvertsProto2) {
    const SchemaPtr schema = parsed(kEveryDeclaration);
    EXPECT_EQ(decoded(schema, from_hex("00 1001 2b 0a01ff 2c a00605")),
              R"({"ID":"1","items":{},"note":[{"text":")"
              "\uFFFD"
              R"("}],"codes":[],"[shop.rank]":5})");
    const std::string json = R"({"ID":"1","items":{"k":{"size":"S"}},"note":[],"codes":[-1]})";
    EXPECT_EQ(round_trip(schema, json), json);
    EXPECT_THAT(round_trip(schema, "{}"), HasSubstr("missing field"));
}

TEST(ProtobufRecords, EncodesGroupsAndExtensions) {
    const SchemaPtr schema = parsed(
        proto2("package p; import 'google/protobuf/any.proto'; enum E { X = 1; } message A { "
               "repeated group G = 1 { optional group H = 2 { optional int32 n = 3; } } "
               "optional google.protobuf.Any any = 4; extensions 5 to 9; } "
               "extend A { repeated E e = 5 [packed = true]; optional A a = 6; optional group I = "
               "7 {} }"));
    const std::string json = R"({"g":[{"h":{"n":1}},{}],"any":{"@type":"/p.A","g":[{}]},)"
                             R"("[p.e]":["X","X"],"[p.a]":{"g":[{}]},"[p.i]":{}})";
    const base::Bytes payload =
        from_hex("00 0b 13 1801 14 0c 0b0c 220a 0a042f702e41 12020b0c 2a020101 32020b0c 3b3c");
    EXPECT_EQ(decoded(schema, payload), json);
    EXPECT_EQ(schema->from_json(json, "").value_or(base::Bytes()), payload);
}

TEST(ProtobufRecords, EncodesAnAnyOfAnUnknownTypeFromBase64) {
    const SchemaPtr schema = with_fields("google.protobuf.Any a = 1;");
    for (const char* json : {R"({"a":{"@type":"type.googleapis.com/X","value":"CAE="}})",
                             R"({"a":{"@type":"example.com/x/X","value":""}})"})
        EXPECT_EQ(round_trip(schema, json), json);
    EXPECT_THAT(round_trip(schema, R"({"a":{"@type":"/X","n":1}})"),
                HasSubstr("The schema does not define /X, so an Any of that type can have only"));
}

TEST(ProtobufRecords, ShowsUnknownFieldsAndEncodesThemAgain) {
    const SchemaPtr schema = with_fields("B b = 1;");
    const base::Bytes payload = from_hex("00 0a04 0801 3807 1a0161 2001");
    const std::string json =
        R"({"b":{"n":1,"m":0,"[unknown fields]":"OAc="},"[unknown fields]":"GgFhIAE="})";
    EXPECT_EQ(decoded(schema, payload), json);
    EXPECT_EQ(schema->from_json(json, "").value_or(base::Bytes()), payload);
    EXPECT_THAT(round_trip(schema, R"({"[unknown fields]":"Gg=="})"), HasSubstr("are malformed"));
}

TEST(ProtobufRecords, AMapEntryIsNoRecord) {
    const SchemaPtr schema = parsed(proto3("message A { map<bool, A> m = 1; message B {} }"));
    // A serializer that counts the entry type means B.
    EXPECT_THAT(decoded(schema, from_hex("04 00 02")), HasSubstr("select A.MEntry, the entry of"));
    EXPECT_THAT(round_trip(schema, "{}", "A.MEntry"), HasSubstr("has no message A.MEntry"));
}

TEST(ProtobufRecords, ValidationNamesTheField) {
    const SchemaPtr proto3_schema =
        with_fields("string s = 1; B b = 2; repeated int32 r = 3; repeated double d = 4;");
    const SchemaPtr proto2_schema =
        parsed(proto2("message A { optional B b = 1; } message B { required bool a = 1; }"));
    const auto violation = [](const SchemaPtr& schema, const std::string& hex) {
        return base::message(schema->validate(from_hex("00" + hex)));
    };
    EXPECT_EQ(violation(proto3_schema, "0a0161 1202 0801 1801 7801 7b 7c"), "");
    EXPECT_EQ(violation(proto3_schema, "0a01ff"), "A.s: the string is not valid UTF-8");
    EXPECT_EQ(violation(proto3_schema, "1202 0a00"),
              "B.n: the value is not encoded as int32 (wire type 2)");
    for (const char* hex : {"1a01 80", "2204 00000000"})
        EXPECT_THAT(violation(proto3_schema, hex), HasSubstr("packed numbers are malformed"));
    for (const char* hex : {"0a05 61", "18", "00 00", "7c", "7b", "7f", "0affffffffffffffffff01"})
        EXPECT_EQ(violation(proto3_schema, hex), "A: the message is malformed or cut short") << hex;
    EXPECT_EQ(violation(proto2_schema, ""), "");
    EXPECT_EQ(violation(proto2_schema, "0a02 0800"), "");
    EXPECT_EQ(violation(proto2_schema, "0a00"), "B.a: the required field is missing");
}

TEST(ProtobufRecords, RejectsASecondValueInAnAny) {
    EXPECT_THAT(round_trip(with_fields("google.protobuf.Any a = 1;"),
                           R"({"a":{"@type":"type.googleapis.com/google.protobuf.Struct",
                                    "value":{"k":1},"more":{"k":2}}})"),
                HasSubstr("can have only"));
}

TEST(ProtobufRecords, RejectsJsonThatDoesNotFit) {
    const SchemaPtr schema = with_fields("int32 n = 1; E e = 2; oneof o { B b = 3; A a = 4; }");
    for (const char* json :
         {"", "3", "[]", "{", "{} {}", R"({"x":1})", R"({"n":"one"})", R"({"n":2147483648})",
          R"({"n":1.5})", R"({"e":"X"})", R"({"b":1})", R"({"b":{},"a":{}})"})
        EXPECT_TRUE(absl::IsInvalidArgument(schema->from_json(json, "").status())) << json;
    EXPECT_THAT(round_trip(schema, R"({"b":{"n":"one"}})"),
                testing::AllOf(HasSubstr("the JSON is not a valid A: "), HasSubstr("b.n")));
    EXPECT_THAT(round_trip(parsed("package google.protobuf; message Any {}"), "{}"),
                HasSubstr("defines its own google.protobuf.Any"));
}

const std::string kInputFields =
    "string s = 1; repeated int32 r = 2; repeated B b = 3; map<string, int32> m = 4; "
    "int64 long_n = 5; google.protobuf.Int64Value w = 6; google.protobuf.Any any = 7; "
    "repeated google.protobuf.Value v = 8; map<string, google.protobuf.Value> o = 9; double d = "
    "10;";

TEST(ProtobufRecords, RejectsInputThatWouldBeAltered) {
    const SchemaPtr schema = with_fields(kInputFields);
    const std::pair<const char*, const char*> cases[] = {
        {R"({"s":"C:\data\old"})", "invalid JSON"},
        {R"({s:'a'})", "invalid JSON"},
        {R"({"r":[1,]})", "invalid JSON"},
        {R"({"r":[1,null,3]})", "A: r[1]: a list or map can't hold null"},
        {R"({"r":[[1,2],[3]]})", "A: r[0]: expected one value, not a list"},
        {R"({"b":[[{}]]})", "b[0]: expected one value"},
        {R"({"b":[{"n":[1]}]})", "b[0].n: expected one value"},
        {R"({"m":{"k":null}})", "m.k: a list or map can't hold null"},
        {R"({"r":[1],"r":[2]})", R"(has the key "r" twice)"},
        {R"({"long_n":1,"longN":2})", "longN: the field is given under both names"},
        {R"({"longN":1.0000000000000000001})", "longN: expected int64, not 1.0000000000000000001"},
        {R"({"w":9007199254740992.5})", "w: expected int64"},
        {R"({"any":{"@type":"/A","r":[null]}})", "any.r[0]: a list or map can't hold null"},
    };
    for (const auto& [json, message] : cases)
        EXPECT_THAT(round_trip(schema, json), HasSubstr(message));
}

TEST(ProtobufRecords, AcceptsEveryFormThatKeepsTheValue) {
    const SchemaPtr schema = with_fields(kInputFields);
    const std::pair<const char*, const char*> cases[] = {
        {R"({"r":1,"m":null,"s":null})", R"("r":[1])"},
        {R"({"r":["1",2.0,3e2]})", R"("r":[1,2,300])"},
        {R"({"longN":9007199254740993.0})", R"("longN":"9007199254740993")"},
        {R"({"d":1.5E-7})", R"("d":1.5E-7)"},
        {R"({"v":[null,[[1],null]]})", R"("v":[null,[[1.0],null]])"},
        {R"({"o":{"k":null}})", R"("o":{"k":null})"},
    };
    for (const auto& [json, part] : cases) EXPECT_THAT(round_trip(schema, json), HasSubstr(part));
}

/// `levels` messages, each with the fields `before` and then the next one as field `number`.
base::Bytes wrapped(size_t levels, uint32_t number, const base::Bytes& before = {}) {
    base::Bytes message;
    for (size_t i = 0; i < levels; ++i) {
        base::Bytes outer = before;
        base::put_field(outer, number, base::View(message));
        message = std::move(outer);
    }
    return message;
}

base::Bytes of_first_type(base::Bytes message) {
    message.insert(message.begin(), std::byte{0});
    return message;
}

TEST(ProtobufRecords, NestingIsBounded) {
    const SchemaPtr schema = with_fields("A a = 1; google.protobuf.Any any = 2;");
    EXPECT_TRUE(schema->to_json(of_first_type(wrapped(kMaxRecordDepth - 1, 1))).ok());
    EXPECT_TRUE(
        absl::IsResourceExhausted(schema->validate(of_first_type(wrapped(kMaxRecordDepth, 1)))));

    base::Bytes type_url;
    base::put_field(type_url, 1, std::string_view("/google.protobuf.Any"));
    base::Bytes nested_any;
    base::put_field(nested_any, 2, base::View(wrapped(kMaxRecordDepth, 2, type_url)));
    EXPECT_THAT(decoded(schema, of_first_type(nested_any)), HasSubstr("200 levels"));

    EXPECT_FALSE(schema->validate(from_hex("00" + numbered(100'000, "7b"))).ok());
    EXPECT_FALSE(schema->from_json(numbered(100'000, R"({{"a":)"), "").ok());
}

TEST(ProtobufRecords, JsonSizeIsBounded) {
    const SchemaPtr schema = parsed(proto3("message A { repeated A a = 1 [json_name = '" +
                                           std::string(100'000, 'a') + "']; }"));
    const base::Bytes payload = from_hex("00" + numbered(200, "0a00"));
    EXPECT_TRUE(schema->validate(payload).ok());
    EXPECT_THAT(decoded(schema, payload), HasSubstr("16777216 bytes as JSON"));
    EXPECT_TRUE(absl::IsResourceExhausted(
        schema->from_json(std::string(kMaxRecordJsonBytes + 1, ' '), "").status()));
}

TEST(ProtobufRecords, AMutatedRecordIsValidIfAndOnlyIfItDecodesToJson) {
    const SchemaPtr schema = parsed(kEveryDeclaration);
    const base::Bytes original = from_hex(
        "00 0a07 0a016b 12020801 1001 1a01ff 2207 0a03455552 1005 2b 0a0161 2c 3202 0102 "
        "4a0163 a00605");
    std::mt19937 random(1);
    int valid = 0;
    for (int i = 0; i < 5000; ++i) {
        base::Bytes payload = original;
        for (int j = 0; j < 2; ++j) payload[random() % payload.size()] = std::byte(random());
        const auto json = schema->to_json(payload);
        ASSERT_EQ(json.status(), schema->validate(payload)) << i;
        if (!json.ok()) continue;
        ++valid;
        ASSERT_TRUE(base::valid_utf8(*json) && json->find('\n') == std::string::npos) << i;
    }
    EXPECT_GT(valid, 100);
}

}  // namespace
}  // namespace registry::protobuf

#include <random>

#include "services/registry/formats/protobuf/testing.h"

namespace registry::protobuf {
namespace {

struct Rejection {
    std::string text;
    std::string message;
};

void expect_rejections(absl::StatusCode code, const std::vector<Rejection>& cases) {
    for (const Rejection& one : cases) {
        const base::Status status = try_parse(one.text).status();
        EXPECT_EQ(status.code(), code) << excerpt(one.text);
        EXPECT_THAT(base::message(status), HasSubstr(one.message)) << excerpt(one.text);
    }
}

std::string nested_messages(size_t depth) {
    return numbered(depth, "message M{0} {{") + std::string(depth, '}');
}

TEST(ProtobufParsing, RejectsInvalidTexts) {
    expect_rejections(
        absl::StatusCode::kInvalidArgument,
        {
            {"", "the schema is empty"},
            {" // nothing", "the schema is empty"},
            {"{\"type\":\"string\"}", "line 1, column 1: Expected top-level statement"},
            {proto3("message A {\n  int32 a = 1\n}"), "line 3, column 1: Expected \";\""},
            {proto3("message A {"), "missing '}'"},
            {"syntax = 'proto4';", "Unrecognized syntax"},
            {"edition = '2023'; message A {}", "editions are not supported. Write the file"},
            {proto3("message A { B b = 1; }"), "A.b: \"B\" is not defined"},
            {proto3("message A { bool a = 1; bool b = 1; }"), "number 1 has already been used"},
            {proto3("message A { bool a = 1; bool a = 2; }"), "already defined"},
            {proto3("message A { optional bool a = 1; optional bool a = 2; }"), "already defined"},
            {proto3("message A { reserved 1; bool a = 1; }"), "uses reserved number 1"},
            {proto3("message A { required bool a = 1; }"), "Required fields are not allowed"},
            {proto3("message A { map<float, A> a = 1; }"), "Key in map fields"},
            {proto3("enum E { A = 1; }"), "must be zero"},
            {proto3("enum E {}"), "at least one value"},
            {proto2("message A { optional int32 a = 1 [default = 'x']; }"), "Expected integer"},
            {proto2("message A { optional E a = 1 [default = }]; }"), "expected a value"},
            {proto2("message A { extensions 1, 2 [(a) = 1]; }"), "one statement each"},
            {proto3("option (a) = { b: };"), "option (a): its value is incomplete"},
            {proto3("option (a) = { 1: 2 };"), "option (a): unexpected '1'"},
            {proto3("message A { google.type.Date a = 1; }"), "not imported"},
            {proto3("import 'other.proto';"), "\"other.proto\" is not built in; register that"},
            {proto3("import 'default';"), "\"default\" is not built in"},
            {proto3(std::string("message A {}\0", 13)), "control characters"},
        });
}

TEST(ProtobufParsing, RejectsInvalidDescriptors) {
    const auto field = [](const std::string& more) {
        return descriptor("message_type { name: 'A' field { name: 'a' number: 1 " + more + "} }");
    };
    expect_rejections(
        absl::StatusCode::kInvalidArgument,
        {
            {descriptor("name: 'a.proto'"), "the schema is empty"},
            {descriptor("syntax: 'editions'"), "editions are not supported. Write the file"},
            {descriptor("message_type { name: 'A {} message B' }"), "not a valid name"},
            {field("type: TYPE_BOOL oneof_index: 3"), "a oneof that does not exist"},
            {field("type: TYPE_GROUP type_name: '.A'"), "the group has no type of its own"},
            {field("type: TYPE_BYTES default_value: '\\\\q'"), "invalid escape sequence"},
            {field("type_name: '.B'"), "\".B\" is not defined"},
            {field("type: TYPE_MESSAGE"), "a: the field has no type"},
            {field(""), "a: the field has no type"},
            {field("type: TYPE_BOOL default_value: '3'"), "in the text of the descriptor, line"},
            {field("type: TYPE_BOOL").substr(0, 16), "neither a .proto text nor"},
        });
}

TEST(ProtobufParsing, AcceptsWhatConfluentAcceptsAndProtocDoesNot) {
    EXPECT_TRUE(
        try_parse(proto3("import 'google/type/date.proto'; import 'google/type/date.proto';"))
            .ok());
    const SchemaPtr similar = parsed(proto3("message A { bool op = 1; bool __op = 2; }"));
    EXPECT_EQ(*similar->to_json(*similar->from_json(R"({"__op":true})", "")),
              R"({"op":false,"__op":true})");
}

const std::string kEnvelope = R"(syntax = "proto2";
package shop-db.2024.orders;

message Envelope {
  optional .shop-db.2024.orders.Value after = 1;
  optional double rate = 2 [default = -1.5];
  optional string source = 3 [default = "shop-db.2024"];
}
message Value {
  required int32 id = 1;
}
)";

SchemaPtr stored(const std::string& text, const References& references = {}) {
    return parse_protobuf({text, references, Strictness::Stored}, {}).value();
}

TEST(ProtobufPackages, OnlyNewSchemasNeedValidOnes) {
    EXPECT_THAT(base::message(try_parse(proto3("package /* it's */ shop-db;")).status()),
                HasSubstr("the package part \"shop-db\" is invalid"));
    EXPECT_FALSE(parse_protobuf({kEnvelope, {}, Strictness::New, {"shop-db"}}, {}).ok());
    const Names names = stored(kEnvelope)->invalid_names();
    EXPECT_EQ(names, Names({"2024", "shop-db"}));
    EXPECT_EQ(parse_protobuf({kEnvelope, {}, Strictness::New, names}, {}).status(), base::ok());
    EXPECT_EQ(try_parse(proto3("import 'e.proto'; message A { shop-db.2024.orders.Value v = 1; }"),
                        {{"e.proto", kEnvelope}})
                  .status(),
              base::ok());
}

TEST(ProtobufPackages, AnInvalidOneKeepsItsName) {
    const SchemaPtr schema = stored(kEnvelope);
    EXPECT_EQ(schema->canonical_text(), kEnvelope);
    EXPECT_EQ(schema->normalized_text(), kEnvelope);
    EXPECT_EQ(stored(schema->serialized_text())->canonical_text(), kEnvelope);
    std::string descriptor_bytes;
    ASSERT_TRUE(absl::Base64Unescape(schema->serialized_text(), &descriptor_bytes));
    EXPECT_THAT(descriptor_bytes, HasSubstr(".shop-db.2024.orders.Value"));

    const std::string name = "shop-db.2024.orders.Value";
    const base::Bytes payload = schema->from_json(R"({"id":1})", name).value();
    EXPECT_EQ(schema->record_name(payload).value(), name);
    EXPECT_EQ(schema->to_json(payload).value(), R"({"id":1})");
    EXPECT_EQ(base::message(schema->validate(base::View(payload).first(2))),
              name + ".id: the required field is missing");
    Budget budget;
    EXPECT_EQ(parsed("package p;")->incompatibilities(*schema, {}, budget).value().at(0).cause,
              R"(the package was "shop-db.2024.orders" and is now "p")");
}

TEST(ProtobufParsing, IgnoresAByteOrderMark) {
    EXPECT_EQ(parsed("\xEF\xBB\xBFmessage A {}")->canonical_text(), "\nmessage A {}\n");
}

TEST(ProtobufImports, AreBuiltIn) {
    const std::vector<std::pair<std::string, std::string>> types = {
        {"google/protobuf/api", "google.protobuf.Api"},
        {"google/protobuf/descriptor", "google.protobuf.FileOptions"},
        {"google/protobuf/empty", "google.protobuf.Empty"},
        {"google/type/datetime", "google.type.DateTime"},
        {"google/type/timeofday", "google.type.TimeOfDay"},
        {"confluent/meta", "confluent.Meta"},
        {"confluent/type/decimal", "confluent.type.Decimal"},
        {"confluent/types/decimal", "confluent.type.Decimal"},
    };
    for (const auto& type : types)
        EXPECT_EQ(try_parse(proto3(fmt::format("import '{}.proto'; message A {{ {} a = 1; }}",
                                               type.first, type.second)))
                      .status(),
                  base::ok());
}

TEST(ProtobufImports, ResolveToReferencesInEitherForm) {
    const std::string text = proto3("import 'b.proto'; message A { p.B b = 1; C c = 2; }");
    const ResolvedReference c{"c.proto",
                              parsed(proto3("message C { int32 n = 1; }"))->serialized_text()};
    const auto b = [](const std::string& modifier) {
        return ResolvedReference{
            "b.proto", proto3("package p; import " + modifier + " 'c.proto'; message B {}")};
    };
    const SchemaPtr schema = parsed(text, {c, b("public")});
    EXPECT_EQ(*schema->to_json(*schema->from_json(R"({"c":{"n":3}})", "")), R"({"c":{"n":3}})");
    EXPECT_THAT(base::message(try_parse(text, {c, b("")}).status()), HasSubstr("not imported"));
    EXPECT_THAT(base::message(try_parse(text, {b("public")}).status()),
                HasSubstr("in the reference \"b.proto\", the import \"c.proto\" is not built in"));
}

TEST(ProtobufImports, AReferenceCanHaveTheNameOfTheSchema) {
    EXPECT_EQ(try_parse(proto3("import 'default'; message A { B b = 1; }"),
                        {{"default", proto3("message B {}")}})
                  .status(),
              base::ok());
}

TEST(ProtobufImports, AReferenceReplacesABuiltInFileOutsideGoogleProtobuf) {
    const SchemaPtr schema = parsed(
        proto3("import 'google/type/date.proto'; import 'google/protobuf/duration.proto'; "
               "message A { google.type.Date a = 1; google.protobuf.Duration b = 2; }"),
        {{"google/type/date.proto", proto3("package google.type; message Date { bool own = 1; }")},
         {"google/protobuf/duration.proto",
          proto3("package google.protobuf; message Duration {}")}});
    const std::string json = R"({"a":{"own":true},"b":"3s"})";
    EXPECT_EQ(*schema->to_json(*schema->from_json(json, "")), json);
}

TEST(ProtobufLimits, RejectSchemasThatWouldExhaustLibprotobuf) {
    EXPECT_TRUE(try_parse(nested_messages(31)).ok());
    EXPECT_TRUE(try_parse(proto3("message A {" + numbered(10'000, "bool f{0} = {0};") + "}")).ok());
    expect_rejections(
        absl::StatusCode::kResourceExhausted,
        {
            {nested_messages(33), "32 levels of nesting"},
            {nested_messages(20'000), "32 levels of nesting"},
            {descriptor(numbered(1, "message_type {{") + numbered(40, "nested_type {{") +
                        std::string(41, '}')),
             "32 levels of nesting"},
            {"option (a) = {" + numbered(20'000, "b <") + "};", "nested too deeply"},
            {std::string(200'001, ';'), "200000 tokens"},
            {"package " + numbered(300, "a.") + "a;", "512 bytes"},
            {"message " + std::string(300, 'A') + " { message " + std::string(300, 'B') + " {} }",
             "512 bytes"},

            {"message A {" + numbered(2000, "reserved {0};") + "}", "join adjacent numbers"},
        });
}

TEST(ProtobufLimits, ASchemaAndItsReferencesShareOneBudget) {
    const std::string reserved = " {" + numbered(800, "reserved {0};") + "}";
    EXPECT_TRUE(try_parse("message A" + reserved).ok());
    EXPECT_TRUE(absl::IsResourceExhausted(
        try_parse("message A" + reserved, {{"b.proto", "message B" + reserved}}).status()));
}

/// Overwrites, removes or repeats a few bytes.
std::string mutated(std::string bytes, std::mt19937& random) {
    const size_t at = random() % bytes.size();
    const size_t size = 1 + random() % 12;
    switch (random() % 4) {
        case 0:
            return bytes.erase(at, size);
        case 1:
            return bytes.insert(random() % bytes.size(), bytes.substr(at, size));
        default:
            bytes[at] = static_cast<char>(random() % 128);
            return bytes;
    }
}

TEST(ProtobufParsing, AMutatedSchemaIsRejectedOrCanBeStored) {
    std::string serialized;
    ASSERT_TRUE(absl::Base64Unescape(parsed(kEveryDeclaration)->serialized_text(), &serialized));
    std::mt19937 random(1);
    int accepted = 0;
    for (int i = 0; i < 1000; ++i) {
        const std::string text = i % 2 == 0 ? mutated(kEveryDeclaration, random)
                                            : absl::Base64Escape(mutated(serialized, random));
        const auto schema = try_parse(text);
        ASSERT_TRUE(base::valid_utf8(base::message(schema.status()))) << text;
        if (!schema.ok()) continue;
        ++accepted;
        const std::string canonical = (*schema)->canonical_text();
        const std::string normalized = (*schema)->normalized_text();
        ASSERT_EQ(parsed(canonical)->canonical_text(), canonical) << text;
        ASSERT_EQ(parsed(normalized)->normalized_text(), normalized) << text;
    }
    EXPECT_GT(accepted, 50);
}

}  // namespace
}  // namespace registry::protobuf

#include <random>

#include "common/base/protobuf.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/parser.h"
#include "services/registry/formats/protobuf/testing.h"

namespace registry::protobuf {
namespace {

const References kDefinitions = {
    {"zero.proto", proto3("package lib; message Zero { int32 n = 1; repeated sint32 s = 2; }")},
    {"rules.proto", proto2(R"(
        package lib; import "google/protobuf/descriptor.proto"; import "zero.proto";
        enum Level { OFF = 0; LOW = -1; HIGH = 2; }
        message Rule {
          optional int32 min = 1; repeated string in = 2; optional Rule next = 3;
          optional float f = 4; optional sint64 s = 5; optional fixed32 x = 6;
          optional uint64 u = 7; optional bytes b = 8; map<string, Level> levels = 9;
          optional group G = 10 { optional bool on = 1; }
          optional Zero zero = 11; repeated Rule all = 12; optional sfixed64 y = 13;
          extensions 100 to 199; }
        extend Rule { optional string note = 100; }
        extend google.protobuf.FieldOptions {
          optional Rule rule = 5001; optional bool pii = 5002; optional double weight = 5004;
          repeated Level level = 5003 [packed = true]; }
        extend google.protobuf.MessageOptions { optional string topic = 5001; })")}};

std::string with_options(const std::string& options) {
    return proto3(
        "package lib.shop; import 'rules.proto'; import 'confluent/meta.proto'; "
        "message A { option (topic) = 't'; string a = 1 [" +
        options + "]; }");
}

/// The descriptor of `text` with the options as libprotobuf encodes them.
pb::FileDescriptorProto compiled(const std::string& text) {
    pb::DescriptorPool pool(&builtin_pool());
    References files = kDefinitions;
    files.push_back({"a.proto", text});
    pb::FileDescriptorProto result;
    for (const ResolvedReference& source : files) {
        Budget budget;
        auto proto = parse_file(source.text, {}, budget);
        CHECK(proto.ok());
        proto->set_name(source.name);
        const pb::FileDescriptor* file = pool.BuildFile(*proto);
        CHECK(file != nullptr);
        result.Clear();
        file->CopyTo(&result);
    }
    return result;
}

std::string as_sent(const pb::FileDescriptorProto& file) {
    return absl::Base64Escape(file.SerializeAsString());
}

/// A descriptor in which `rule` is the encoding of the field's option (lib.rule).
std::string with_encoded_rule(base::View rule) {
    static const pb::FileDescriptorProto start = compiled(with_options("deprecated = true"));
    pb::FileDescriptorProto file = start;
    auto& options = *file.mutable_message_type(0)->mutable_field(0)->mutable_options();
    options.mutable_unknown_fields()->AddLengthDelimited(5001, std::string(base::as_text(rule)));
    return as_sent(file);
}

std::string normalized_with(const std::string& options) {
    return parsed(with_options(options), kDefinitions)->normalized_text();
}

TEST(ProtobufOptions, ATextAndItsDescriptorAreTheSameSchema) {
    for (const char* options : {
             "(pii) = true",
             "(.lib.pii) = false, deprecated = true, debug_redact = true",
             "(lib.weight) = -1",
             "(level) = HIGH, (level) = LOW",
             "(rule) = {}",
             "(rule).min = -2147483648, (rule).in = 'b', (rule).in = 'a', (rule).next.min = 0",
             "(rule) = { in: ['a', 'b'] min: 0x10 next < in: 'c' 'd' > all: [{}, {min: 1}] }",
             "(rule) = { f: 0.1 s: -3 x: 4294967295 u: 18446744073709551615 b: '\\377' y: -1 }",
             "(rule) = { f: -inf G { on: True } [lib.note]: 'n' }",
             "(rule) = { levels { key: 'b' value: 2 } levels { key: 'a' value: LOW } }",
             "(rule) = { zero { n: 0 s: [-1, 0] } }",
             "(rule).zero.n = 0, (rule).(note) = ''",
             "(confluent.field_meta).tags = 'PII', (pii) = true",
         }) {
        SCOPED_TRACE(options);
        const std::string text = with_options(options);
        const std::string normalized = normalized_with(options);
        const SchemaPtr from_descriptor = parsed(as_sent(compiled(text)), kDefinitions);
        EXPECT_EQ(from_descriptor->normalized_text(), normalized);
        for (const std::string& form : {normalized, from_descriptor->canonical_text(),
                                        parsed(text, kDefinitions)->serialized_text()})
            EXPECT_EQ(parsed(form, kDefinitions)->normalized_text(), normalized);
    }
}

TEST(ProtobufOptions, ADescriptorIsStoredWithThem) {
    const std::string text = with_options(
        "(level) = LOW, (rule).in = 'a', (rule).f = 0.1, (rule).s = -3, debug_redact = true");
    EXPECT_THAT(parsed(as_sent(compiled(text)), kDefinitions)->canonical_text(), HasSubstr(R"(
  option (lib.topic) = "t";

  string a = 1 [
    debug_redact = true,
    (lib.rule) = {
      in: [
        "a"
      ],
      f: 0.1,
      s: -3
    },
    (lib.level) = LOW
  ];
)"));
}

TEST(ProtobufOptions, OtherValuesMakeAnotherSchema) {
    EXPECT_NE(normalized_with("(pii) = false"), normalized_with("(pii) = true"));
    EXPECT_NE(normalized_with("(rule).min = 0"), normalized_with("(rule) = {}"));
    EXPECT_NE(normalized_with("(rule) = { in: ['a', 'b'] }"),
              normalized_with("(rule) = { in: ['b', 'a'] }"));
}

TEST(ProtobufOptions, AFileCanDefineItsOwnAndHideThoseOfAnImport) {
    const std::string text = proto3(
        "package shop; import 'rules.proto'; import 'google/protobuf/descriptor.proto'; "
        "message lib { extend google.protobuf.FieldOptions { bool pii = 6000; } } "
        "message A { string a = 1 [(lib.pii) = true, (.lib.pii) = false]; }");
    const std::string normalized = parsed(text, kDefinitions)->normalized_text();
    EXPECT_THAT(normalized, HasSubstr("(.lib.pii) = false,\n    (shop.lib.pii) = true"));
    EXPECT_EQ(parsed(as_sent(compiled(text)), kDefinitions)->normalized_text(), normalized);
}

TEST(ProtobufOptions, ThoseThatDoNotFitStayAsWritten) {
    for (const char* option :
         {"(pii) = 2", "(topic) = \"t\"", "(level) = NONE", "(rule) = 1", "(rule).min = 2147483648",
          "(rule).u = -1", "(rule).min = 1.5", "(rule).other = 1", "(rule).all.min = 1"})
        EXPECT_THAT(normalized_with(option), HasSubstr(fmt::format("[{}]", option)));
}

TEST(ProtobufOptions, AnEncodedOneMustFitItsDefinition) {
    base::Bytes rule;
    base::put_field(rule, 1, std::string_view("text"));
    EXPECT_THAT(base::message(try_parse(with_encoded_rule(rule), kDefinitions).status()),
                HasSubstr("an option does not fit its definition: lib.Rule.min: "));
}

TEST(ProtobufOptions, TheirNestingAndTextAreBounded) {
    base::Bytes deep;
    for (int i = 0; i < 1000; ++i) {
        base::Bytes outer;
        base::put_field(outer, 3, base::View(deep));
        deep = std::move(outer);
    }
    EXPECT_THAT(base::message(try_parse(with_encoded_rule(deep), kDefinitions).status()),
                HasSubstr("nested too deeply"));

    const std::string name(400, 'N');
    const std::string text = proto2("import 'google/protobuf/descriptor.proto'; enum E { " + name +
                                    " = 1; } "
                                    "message M { repeated E e = 1; } extend "
                                    "google.protobuf.FileOptions { optional M m = 5000; }"
                                    "option (m) = { e: [1" +
                                    numbered(11'000, ",1") + "] };");
    EXPECT_THAT(base::message(try_parse(as_sent(compiled(text))).status()),
                HasSubstr("the options exceed the limit"));
    EXPECT_EQ(parsed(text)->normalized_text(), parsed(text)->canonical_text());

    const std::string dots(150'000, '.');
    EXPECT_THAT(normalized_with("(rule) = { [" + dots + "note]: 'n' }"), HasSubstr("..note]"));
}

TEST(ProtobufOptions, AMutatedEncodingIsRefusedOrKeptInTheStoredText) {
    const pb::FileDescriptorProto original = compiled(
        with_options("(rule) = { min: 1 in: 'a' next { f: 2 G { on: true } } s: 3 x: 4 b: 'b' "
                     "levels { key: 'k' value: LOW } zero { s: [1, 2] } [lib.note]: 'n' }"));
    const std::string rule =
        original.message_type(0).field(0).options().unknown_fields().field(0).length_delimited();
    std::mt19937 random(1);
    int accepted = 0;
    for (int i = 0; i < 200; ++i) {
        std::string mutated = rule;
        mutated[random() % mutated.size()] = static_cast<char>(random());
        const auto schema = try_parse(with_encoded_rule(base::as_bytes(mutated)), kDefinitions);
        if (!schema.ok()) continue;
        ++accepted;
        ASSERT_EQ(parsed((*schema)->canonical_text(), kDefinitions)->normalized_text(),
                  (*schema)->normalized_text())
            << i;
    }
    EXPECT_GT(accepted, 20);
}

}  // namespace
}  // namespace registry::protobuf

#pragma once
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>

#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/protobuf/protobuf.h"

namespace registry::protobuf {

using testing::HasSubstr;
using References = std::vector<ResolvedReference>;

inline std::string proto2(const std::string& text) { return "syntax = 'proto2'; " + text; }
inline std::string proto3(const std::string& text) { return "syntax = 'proto3'; " + text; }

inline base::Result<SchemaPtr> try_parse(const std::string& text,
                                         const References& references = {}) {
    return parse_protobuf({text, references}, {});
}

inline SchemaPtr parsed(const std::string& text, const References& references = {}) {
    const base::Result<SchemaPtr> schema = try_parse(text, references);
    EXPECT_TRUE(schema.ok()) << text << ": " << schema.status();
    return schema.ok() ? *schema : *try_parse("message Unparsed {}");
}

/// A FileDescriptorProto in Protobuf's text format, as a serializer sends it.
inline std::string descriptor(const std::string& text_format) {
    pb::FileDescriptorProto file;
    CHECK(pb::TextFormat::ParseFromString(text_format, &file));
    return absl::Base64Escape(file.SerializeAsString());
}

/// `count` texts, in which {0} is the number of each, from 1, and {1} the next.
inline std::string numbered(size_t count, std::string_view format) {
    std::string text;
    for (size_t i = 1; i <= count; ++i) text += fmt::format(fmt::runtime(format), i, i + 1);
    return text;
}

/// Has each kind of declaration, out of order.
inline const std::string kEveryDeclaration = R"(
    // A comment.
    syntax = "proto2"; option java_package = 'com.' "shop";
    import public "google/type/money.proto"; package shop;
    import "google/protobuf/timestamp.proto"; import "confluent/meta.proto";
    service Shop { rpc Watch(Order) returns (stream Order) { option deprecated = true; }
                   rpc Put(stream Order) returns (Order); }
    enum Size { option allow_alias = true; S = 1; L = 3 [deprecated = true]; BIG = 3; reserved 2; }
    extend Order { optional int32 rank = 100; }
    message Order {
      oneof payment { string card = 9; google.type.Money cash = 4; }
      required int64 id = 0x2 [json_name = "ID", default = -1];  /* another */
      map<string, Item> items = 1;
      message Item { optional Size size = 1 [default = L]; message Empty {} }
      reserved 20 to 29, 15; reserved "old"; extensions 100 to max;
      optional bytes salt = 3 [default = "\377\n"];
      repeated group Note = 5 { optional string text = 1 [(confluent.field_meta) = {
          tags: "PII" doc: "d" tags: "X" }]; }
      repeated sint32 codes = 6 [packed = true];
    })";

}  // namespace registry::protobuf

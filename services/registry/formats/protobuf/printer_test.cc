#include "services/registry/formats/protobuf/testing.h"

namespace registry::protobuf {
namespace {

pb::FileDescriptorProto served_descriptor(const SchemaPtr& schema) {
    std::string bytes;
    pb::FileDescriptorProto file;
    EXPECT_TRUE(absl::Base64Unescape(schema->serialized_text(), &bytes));
    EXPECT_TRUE(file.ParseFromString(bytes));
    return file;
}

TEST(ProtobufText, CanonicalTextHasNoCommentsAndKeepsTheOrderWithinEachSection) {
    // Confluent indents the empty lines of a nested message.
    EXPECT_EQ(parsed(kEveryDeclaration)->canonical_text(), R"(syntax = "proto2";
package shop;

import "google/protobuf/timestamp.proto";
import "confluent/meta.proto";
import public "google/type/money.proto";

option java_package = "com.shop";

message Order {
  reserved 20 to 29, 15;
  reserved "old";

  required int64 id = 2 [
    default = -1,
    json_name = "ID"
  ];
  map<string, Item> items = 1;
  optional bytes salt = 3 [default = "\377\n"];
  repeated group Note = 5 {
    optional string text = 1 [(confluent.field_meta) = {
      tags: [
        "PII",
        "X"
      ],
      doc: "d"
    }];
  }
  repeated sint32 codes = 6 [packed = true];

  oneof payment {
    string card = 9;
    google.type.Money cash = 4;
  }

  extensions 100 to max;

  message Item {
    optional Size size = 1 [default = L];
)"
                                                           "  \n"
                                                           R"(    message Empty {}
  }
}
enum Size {
  reserved 2;

  option allow_alias = true;
  S = 1;
  L = 3 [deprecated = true];
  BIG = 3;
}

extend Order {
  optional int32 rank = 100;
}

service Shop {
  rpc Watch (Order) returns (stream Order) {
    option deprecated = true;
  };
  rpc Put (stream Order) returns (Order);
}
)");
}

TEST(ProtobufText, NormalizedTextIsSortedAndHasFullNames) {
    const SchemaPtr schema = parsed(proto3(R"(package p;
        import "google/type/date.proto"; import "google/protobuf/any.proto";
        option java_package = "j"; option (z) = { b: 1 a: 2 }; option go_package = "g";
        message B { reserved 9, 7; map<int32, A> m = 3; optional E e = 2 [json_name = "e"];
                    oneof y { bool y2 = 6; } oneof x { bool x2 = 5; bool x1 = 4; } }
        enum E { Z = 0; Y = 2; X = -1; } message A {})"));
    EXPECT_EQ(schema->normalized_text(), R"(syntax = "proto3";
package p;

import "google/protobuf/any.proto";
import "google/type/date.proto";

option (z) = {
  a: 2,
  b: 1
};
option go_package = "g";
option java_package = "j";

message B {
  reserved 7;
  reserved 9;

  optional .p.E e = 2;
  map<int32, .p.A> m = 3;

  oneof x {
    bool x1 = 4;
    bool x2 = 5;
  }
  oneof y {
    bool y2 = 6;
  }
}
message A {}
enum E {
  Z = 0;
  X = -1;
  Y = 2;
}
)");
}

TEST(ProtobufText, EachFormParsesToTheSameSchema) {
    for (const std::string& text : {
             kEveryDeclaration,
             std::string("message A { optional double a = 1 [default = -inf]; }"),
             proto2("message A { optional float a = 1 [default = 1e30]; optional string b = 2 "
                    "[default = 'é\\0\"']; oneof o { group G = 3 {} } extensions 9, 11 to 12; "
                    "extend A { optional group H = 9 {} } }"),
             proto3("message A { optional int32 a = 1; int32 _a = 2; map<bool, A> a_b = 3; }"),
             proto3("import 'confluent/meta.proto'; option optimize_for = SPEED; message A { "
                    "int32 a = 1 [(confluent.field_meta).tags = 'T', (confluent.field_meta) = { "
                    "params: [{key: 'b' value: '1'}, {key: 'a' value: '2'}] }]; }"),
             proto3("enum E { A = 0; reserved -3 to -1, 5 to max; reserved 'B'; }"),
         }) {
        const SchemaPtr schema = parsed(text);
        const std::string normalized = schema->normalized_text();
        EXPECT_EQ(parsed(schema->canonical_text())->canonical_text(), schema->canonical_text());
        EXPECT_EQ(parsed(schema->canonical_text())->normalized_text(), normalized);
        EXPECT_EQ(parsed(normalized)->normalized_text(), normalized);
        const SchemaPtr from_descriptor = parsed(schema->serialized_text());
        EXPECT_EQ(from_descriptor->normalized_text(), normalized);
        EXPECT_EQ(parsed(from_descriptor->canonical_text())->normalized_text(), normalized);
    }
}

TEST(ProtobufText, OptionsNeedNoDefinition) {
    const SchemaPtr schema = parsed(
        proto3("option (a.b).c = -1.50; option (d) = { [e.f] < g: -inf > }; option unknown = YES; "
               "option java_package = 3; message A {}"));
    EXPECT_THAT(schema->canonical_text(), HasSubstr(R"(option (a.b).c = -1.5;
option (d) = {
  [e.f]: {
    g: -inf
  }
};
option unknown = YES;
option java_package = 3;
)"));
    EXPECT_EQ(served_descriptor(schema).options().ByteSizeLong(), 0);
}

/// As protoc writes it.
const std::string kOrderDescriptor = descriptor(R"(
    name: "order.proto" package: "shop" syntax: "proto3" options { go_package: "g" }
    message_type {
      name: "Order"
      field { name: "tags" number: 1 label: LABEL_REPEATED type: TYPE_MESSAGE
              type_name: ".shop.Order.TagsEntry" }
      field { name: "note" number: 2 label: LABEL_OPTIONAL type: TYPE_STRING oneof_index: 0
              proto3_optional: true }
      nested_type { name: "TagsEntry" options { map_entry: true }
                    field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
                    field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_INT32 } }
      nested_type { name: "Item" }
      oneof_decl { name: "_note" }
    })");
const std::string kOrderText = proto3(
    "package shop; option go_package = 'g'; message Order { map<string, int32> tags = 1; "
    "optional string note = 2; message Item {} }");

TEST(ProtobufDescriptor, IsStoredAsTextWithItsMapEntries) {
    const SchemaPtr schema = parsed(kOrderDescriptor);
    EXPECT_EQ(schema->canonical_text(), R"(syntax = "proto3";
package shop;

option go_package = "g";

message Order {
  repeated .shop.Order.TagsEntry tags = 1;
  optional string note = 2;

  message TagsEntry {
    option map_entry = true;
)"
                                        "  \n"
                                        R"(    string key = 1;
    int32 value = 2;
  }
  message Item {}
}
)");
    EXPECT_EQ(schema->normalized_text(), parsed(kOrderText)->normalized_text());
}

TEST(ProtobufDescriptor, IsServedAsItWasSentExceptForItsName) {
    pb::FileDescriptorProto served =
        served_descriptor(parsed(parsed(kOrderDescriptor)->canonical_text()));
    EXPECT_EQ(served.name(), "default");
    served.set_name("order.proto");
    EXPECT_EQ(absl::Base64Escape(served.SerializeAsString()), kOrderDescriptor);
}

TEST(ProtobufDescriptor, MessageIndexesCountTheMessagesOfTheStoredText) {
    const auto item = [](const SchemaPtr& schema) {
        return *schema->from_json("{}", "Order.Item");
    };
    EXPECT_EQ(base::as_text(item(parsed(kOrderDescriptor))), std::string_view("\4\0\2", 3));
    EXPECT_EQ(base::as_text(item(parsed(kOrderText))), std::string_view("\4\0\0", 3));
    EXPECT_EQ(served_descriptor(parsed(kOrderText)).message_type(0).nested_type(0).name(), "Item");
}

TEST(ProtobufDescriptor, DefaultJsonNamesAndOptionsWithoutDefinitionDoNotCount) {
    const SchemaPtr schema = parsed(descriptor(R"(
        message_type { name: "A" field { name: "a_b" json_name: "aB" number: 1 type: TYPE_BOOL } }
        options { uninterpreted_option { name { name_part: "x" is_extension: false }
                                         identifier_value: "y; message B {}" } })"));
    EXPECT_EQ(schema->normalized_text(),
              parsed("message A { optional bool a_b = 1; }")->normalized_text());
}

}  // namespace
}  // namespace registry::protobuf

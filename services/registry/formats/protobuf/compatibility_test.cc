#include "services/registry/formats/protobuf/testing.h"

namespace registry::protobuf {
namespace {

Incompatibilities compared(const SchemaPtr& reader, const SchemaPtr& writer,
                           bool reader_is_new = true) {
    Budget budget;
    return *reader->incompatibilities(*writer, {.reader_is_new = reader_is_new}, budget);
}

std::string broken_rules(const SchemaPtr& reader, const SchemaPtr& writer) {
    std::string rules;
    for (const Incompatibility& found : compared(reader, writer))
        rules += (rules.empty() ? "" : " ") + found.rule;
    return rules;
}

struct Change {
    std::string before;
    std::string after;
    /// The rules that it breaks in each direction.
    std::string backward;
    std::string forward;
};

/// `wrap` makes a schema of each side.
void expect_changes(std::string (*wrap)(const std::string&), const std::vector<Change>& changes) {
    for (const Change& change : changes) {
        SCOPED_TRACE(change.before + " -> " + change.after);
        const SchemaPtr before = parsed(wrap(change.before));
        const SchemaPtr after = parsed(wrap(change.after));
        EXPECT_EQ(broken_rules(after, before), change.backward);
        EXPECT_EQ(broken_rules(before, after), change.forward);
        EXPECT_EQ(broken_rules(parsed(after->serialized_text()), before), change.backward);
    }
}

std::string proto3_fields(const std::string& fields) {
    return proto3("message A { " + fields + " } message B {} enum E { Z = 0; }");
}
std::string proto2_fields(const std::string& fields) {
    return proto2("message A { " + fields + " }");
}

TEST(ProtobufCompatibility, Types) {
    expect_changes(
        proto3,
        {
            {"message A {}", "message A {} message B {}", "", "MESSAGE_REMOVED"},
            {"message A {}", "message A { message B {} }", "", "MESSAGE_REMOVED"},
            {"message A {}", "message B {}", "MESSAGE_REMOVED", "MESSAGE_REMOVED"},
            {"message A {} message B {}", "message B {} message A {}", "", ""},
            {"message A {}", "package p; message A {}", "PACKAGE_CHANGED", "PACKAGE_CHANGED"},
            {"message A {}", "message A {} enum E { Z = 0; } service S {}", "", ""},
            {"enum E { Z = 0; A = 1; }", "enum E { Y = 0; B = 2; }", "", ""},
        });
}

TEST(ProtobufCompatibility, ScalarsAreInterchangeableWithinAGroup) {
    const std::vector<std::pair<std::string, int>> groups = {
        {"int32", 0},   {"int64", 0},    {"uint32", 0},  {"uint64", 0},
        {"bool", 0},    {"E", 0},        {"sint32", 1},  {"sint64", 1},
        {"fixed32", 2}, {"sfixed32", 2}, {"fixed64", 3}, {"sfixed64", 3},
        {"string", 4},  {"bytes", 4},    {"float", 5},   {"double", 6}};
    for (const auto& reader : groups)
        for (const auto& writer : groups)
            EXPECT_EQ(broken_rules(parsed(proto3_fields(reader.first + " a = 1;")),
                                   parsed(proto3_fields(writer.first + " a = 1;"))),
                      reader.second == writer.second ? "" : "FIELD_SCALAR_KIND_CHANGED")
                << reader.first << " reads " << writer.first;
}

TEST(ProtobufCompatibility, Fields) {
    const auto both = [](const char* before, const char* after, const char* rule) {
        return Change{before, after, rule, rule};
    };
    expect_changes(
        proto3_fields,
        {
            both("", "int32 a = 1; repeated B b = 2; map<string, B> c = 3;", ""),
            both("int32 a = 1;", "optional int32 renamed = 1;", ""),
            both("int32 a = 1;", "string a = 2;", ""),
            both("bytes a = 1;", "B a = 1;", "FIELD_KIND_CHANGED"),
            both("A a = 1;", "B a = 1;", "FIELD_NAMED_TYPE_CHANGED"),
            both("B a = 1;", ".B a = 1;", ""),
            both("string a = 1; B b = 2;", "repeated bytes a = 1; repeated B b = 2;", ""),
            both("int32 a = 1;", "repeated int32 a = 1;", "FIELD_NUMERIC_LABEL_CHANGED"),
            both("map<int32, string> a = 1;", "map<int64, bytes> renamed = 1;", ""),
            both("map<int32, B> a = 1;", "map<string, B> a = 1;", "FIELD_SCALAR_KIND_CHANGED"),
            both("map<int32, B> a = 1;", "map<int32, A> a = 1;", "FIELD_NAMED_TYPE_CHANGED"),
            both("map<int32, B> a = 1;", "repeated B a = 1;", "FIELD_KIND_CHANGED"),
        });
}

TEST(ProtobufCompatibility, RequiredFieldsAndGroups) {
    expect_changes(
        proto2_fields,
        {
            {"", "required bool a = 1;", "REQUIRED_FIELD_ADDED", "REQUIRED_FIELD_REMOVED"},
            {"optional string a = 1;", "required string a = 1;", "REQUIRED_FIELD_ADDED", ""},
            {"optional bool a = 1;", "required bool a = 1;", "REQUIRED_FIELD_ADDED",
             "FIELD_NUMERIC_LABEL_CHANGED"},
            {"optional group G = 1 {}", "message G {} optional G g = 1;", "FIELD_KIND_CHANGED",
             "FIELD_KIND_CHANGED"},
            {"optional group G = 1 {}", "optional group G = 1 { required bool a = 1; }",
             "REQUIRED_FIELD_ADDED", "REQUIRED_FIELD_REMOVED"},
            {"", "optional group G = 1 {}", "", ""},
        });
}

TEST(ProtobufCompatibility, Oneofs) {
    const std::string pair = "oneof o { bool a = 1; bool b = 2; }";
    expect_changes(
        proto3_fields,
        {
            {"", pair, "", ""},
            {"oneof o { bool a = 1; }", pair, "", "ONEOF_FIELD_REMOVED"},
            {"bool a = 1;", pair, "", "ONEOF_FIELD_REMOVED"},
            {"optional bool a = 1;", pair, "", "ONEOF_FIELD_REMOVED"},
            {"bool a = 1; optional bool b = 2;", pair, "MULTIPLE_FIELDS_MOVED_TO_ONEOF", ""},
            {"bool a = 1; oneof o { bool b = 2; }", pair, "FIELD_MOVED_TO_EXISTING_ONEOF", ""},
            {"oneof o { bool a = 1; } oneof p { bool b = 2; }", pair,
             "FIELD_MOVED_TO_EXISTING_ONEOF", ""},
            {"oneof p { bool a = 1; } oneof q { bool b = 2; }", pair,
             "FIELD_MOVED_TO_EXISTING_ONEOF", ""},
            {"oneof renamed { bool a = 1; }", pair, "", "ONEOF_FIELD_REMOVED"},
            {"bool b = 2; oneof o { bool c = 3; }", "oneof o { bool a = 1; }",
             "ONEOF_FIELD_REMOVED", "ONEOF_FIELD_REMOVED"},
            {"oneof renamed { bool a = 1; bool b = 2; }", pair, "", ""},
            {"oneof p { string a = 1; }", pair, "FIELD_SCALAR_KIND_CHANGED",
             "FIELD_SCALAR_KIND_CHANGED ONEOF_FIELD_REMOVED"},
        });
}

TEST(ProtobufCompatibility, AnExtensionIsAField) {
    const auto extended = [](const std::string& type) {
        return "message A { extensions 1; } extend A { optional " + type + " a = 1; }";
    };
    const char* const changed = "FIELD_SCALAR_KIND_CHANGED";
    expect_changes(proto2,
                   {
                       {"message A { extensions 1; }", extended("bool"), "", ""},
                       {"message A { optional bool a = 1; }", extended("bool"), "", ""},
                       {"message A { optional float a = 1; }", extended("bool"), changed, changed},
                       {extended("float"), extended("bool"), changed, changed},
                   });
}

TEST(ProtobufCompatibility, ComparesTheImportedMessagesThatFieldsUse) {
    const auto importing = [](const std::string& types) {
        return parsed(proto3("import 'b.proto'; message A { p.B b = 1; }"),
                      {{"b.proto", proto3("package p; " + types)}});
    };
    const SchemaPtr before = importing("message B { B next = 1; bool a = 2; } message Unused {}");
    EXPECT_EQ(broken_rules(importing("message B { B next = 1; }"), before), "");
    EXPECT_EQ(broken_rules(importing("message B { B next = 1; float a = 2; }"), before),
              "FIELD_SCALAR_KIND_CHANGED");
}

TEST(ProtobufCompatibility, MessagesNameTheOldAndTheNewInBothDirections) {
    const SchemaPtr before = parsed(proto2("package p; message A { optional int32 old = 1; }"));
    const SchemaPtr after =
        parsed(proto2("package p; message A { optional string id = 1; required bool b = 2; }"));
    const std::string changed =
        "A.id: field 1 was int32 and is now string; keep its type, or add a field with a new "
        "number instead (FIELD_SCALAR_KIND_CHANGED)";
    const std::string added = "A.b: the new schema adds the required field 2; make it optional ";
    const Incompatibilities backward = compared(after, before);
    const Incompatibilities forward = compared(before, after, false);
    ASSERT_EQ(backward.size(), 2);
    ASSERT_EQ(forward.size(), 2);
    EXPECT_EQ(describe(backward[0]), changed);
    EXPECT_EQ(describe(forward[0]), changed);
    EXPECT_EQ(describe(backward[1]), added + "(REQUIRED_FIELD_ADDED)");
    EXPECT_EQ(describe(forward[1]), added + "(REQUIRED_FIELD_REMOVED)");
}

TEST(ProtobufCompatibility, IsBounded) {
    const std::string chain =
        proto3(numbered(2000, "message M{0} {{ M{1} next = 1; }}") + "message M2001 {}");
    const SchemaPtr schema = parsed(chain);
    const SchemaPtr same = parsed(chain);
    EXPECT_EQ(broken_rules(schema, same), "");
    EXPECT_EQ(compared(parsed("message Other {}"), schema).size(), kMaxIncompatibilities);
    Budget budget(1000);
    EXPECT_TRUE(absl::IsResourceExhausted(schema->incompatibilities(*same, {}, budget).status()));
}

}  // namespace
}  // namespace registry::protobuf

#include "cli/schemas/schema_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>

namespace cli {
namespace {

using registry::SchemaType;

base::Result<registry::remote::RegisteredSchema> read_saved(const std::string& extension,
                                                            const std::string& bytes) {
    const std::string path = testing::TempDir() + "/schema_" + std::to_string(getpid()) + extension;
    std::ofstream(path, std::ios::binary) << bytes;
    auto schema = read_schema_file(path, std::nullopt);
    std::remove(path.c_str());
    return schema;
}

TEST(SchemaFile, ReadsFilesAsEditorsSaveThem) {
    const std::string expected = "// ü\nmessage M {}\n";
    std::string utf16 = "\xFF\xFE";
    for (const char c : std::string("// \xFC\r\nmessage M {}")) utf16.append({c, '\0'});
    for (const std::string& saved :
         {"\xEF\xBB\xBF" + expected, std::string("// ü\r\nmessage M {}\r\n"),
          std::string("// ü\rmessage M {}"), utf16}) {
        const auto schema = read_saved(".PROTO", saved);
        ASSERT_TRUE(schema.ok()) << schema.status();
        EXPECT_EQ(schema->text, expected);
        EXPECT_EQ(schema->type, SchemaType::Protobuf);
    }
}

TEST(SchemaFile, ExplainsFilesThatHaveNoSchema) {
    for (const auto& [bytes, part] : std::vector<std::pair<std::string, std::string>>{
             {" \n", "empty"},
             {"{\n\"doc\": \"\xFC\"}", "line 2: not UTF-8"},
             {"Obj\x01", "Avro data file"},
             {R"({"schema": "\"int\""})", "jq -r .schema"},
             {R"({"type": "string"})", "--type"},
             {"```json\n{}\n```", "invalid JSON"},
             {"// comment\n{\"type\": ", "line"}}) {
        const std::string message = base::message(read_saved(".json", bytes).status());
        EXPECT_NE(message.find(part), std::string::npos) << message;
    }
}

TEST(SchemaFile, DetectsTheTypeByTheText) {
    for (const char* text : {R"("int")", R"(["null","int"])", R"(/* c */ {"type":"record"})"})
        EXPECT_EQ(*detect_schema_type(text), SchemaType::Avro) << text;
    for (const char* text : {"true", R"({"type":"object"})", R"({"$schema":"","type":"string"})"})
        EXPECT_EQ(*detect_schema_type(text), SchemaType::Json) << text;
    EXPECT_EQ(*detect_schema_type("// {\nsyntax = \"proto3\";"), SchemaType::Protobuf);
}

TEST(SchemaFile, ParsesReferences) {
    using registry::Reference;
    EXPECT_EQ(*parse_reference("a.B=b:2"), (Reference{"a.B", "b", 2}));
    EXPECT_EQ(*parse_reference("http://x/y=:.eu:b"), (Reference{"http://x/y", ":.eu:b", -1}));
    EXPECT_EQ(*parse_reference("a=7"), (Reference{"a", "7", -1}));
    EXPECT_EQ(*parse_reference("a=b:latest"), (Reference{"a", "b", -1}));
    for (const char* text : {"a", "=b", "a=", "a=:1"})
        EXPECT_FALSE(parse_reference(text).ok()) << text;
}

}  // namespace
}  // namespace cli

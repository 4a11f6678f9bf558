#include "services/registry/remote/loader.h"

#include <gtest/gtest.h>

#include <map>

namespace registry::remote {
namespace {

/// A record with one field of each of these types, which are also its references' subjects.
RegisteredSchema record_of(const std::string& name, const std::vector<std::string>& types) {
    RegisteredSchema out{.name = {":.eu:" + name, 1}};
    for (const std::string& type : types) {
        out.text += out.text.empty() ? "" : ",";
        out.text.append(R"({"name":"of)").append(type).append(R"(","type":")").append(type);
        out.text += "\"}";
        out.references.push_back({type, type, 1});
    }
    out.text = R"({"type":"record","name":")" + name + R"(","fields":[)" + out.text + "]}";
    return out;
}

TEST(SchemaLoader, FetchesEachReferenceOnceFromTheSameContext) {
    const std::map<std::string, RegisteredSchema> registered{{":.eu:A", record_of("A", {"C"})},
                                                             {":.eu:B", record_of("B", {"C"})},
                                                             {":.eu:C", record_of("C", {})}};
    std::vector<std::string> fetched;
    const auto schema = load_schema(record_of("Root", {"A", "B"}), [&](const SubjectVersion& name) {
        fetched.push_back(name.subject);
        return registered.at(name.subject);
    });
    ASSERT_TRUE(schema.ok()) << schema.status();
    EXPECT_EQ(fetched, (std::vector<std::string>{":.eu:A", ":.eu:C", ":.eu:B"}));
    EXPECT_EQ(decode_field(**schema, {})->json, R"({"ofA":{"ofC":{}},"ofB":{"ofC":{}}})");
}

TEST(SchemaLoader, StopsAnEndlessChainOfReferences) {
    int count = 0;
    const auto schema = load_schema(record_of("Root", {"T0"}), [&](const SubjectVersion&) {
        return record_of("T", {"T" + std::to_string(++count)});
    });
    EXPECT_TRUE(absl::IsResourceExhausted(schema.status())) << schema.status();
}

}  // namespace
}  // namespace registry::remote

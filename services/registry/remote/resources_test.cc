#include "services/registry/remote/resources.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace registry::remote {
namespace {

TEST(RemoteResources, ASubjectIsOneSegmentOfAPath) {
    EXPECT_EQ(version_path({"a/b %ü?"}), "/subjects/a%2Fb%20%25%C3%BC%3F/versions/latest");
    EXPECT_EQ(id_path(7, ".eu"), "/schemas/ids/7?subject=%3A.eu%3A");
    EXPECT_EQ(scope_path("mode", ""), "/mode");
}

TEST(RemoteResources, ASchemaIsRegisteredAsItWasRead) {
    const auto sent = OrderedJson::parse(R"({"schema":"{}","schemaType":"JSON",
        "references":[{"name":"n","subject":"s","version":2}],"metadata":{"properties":{"a":"b"}},
        "id":9,"version":3})");
    const auto schema = read_schema(sent, {"orders"});
    ASSERT_TRUE(schema.ok());
    EXPECT_EQ(schema->name, (SubjectVersion{"orders", 3}));
    EXPECT_EQ(request_body(*schema), sent);
}

TEST(RemoteResources, RejectsResponsesOfAnotherForm) {
    for (const char* text : {"[]", "7", R"({"schema":1})", R"({"schema":"x","schemaType":"XML"})"})
        EXPECT_TRUE(absl::IsDataLoss(read_schema(OrderedJson::parse(text), {}).status())) << text;
    EXPECT_FALSE(read_names(OrderedJson::parse("[1]")).ok());
    EXPECT_FALSE(read_versions(OrderedJson::parse("[4294967296]")).ok());
    EXPECT_TRUE(absl::IsDataLoss(parse_response("<html>").status()));
}

}  // namespace
}  // namespace registry::remote

#include "services/registry/core/guid.h"

#include <gtest/gtest.h>

namespace registry {
namespace {

// The expected values are from md5sum.
TEST(Guid, IsTheMd5OfTheContent) {
    StoredSchema schema{.text = R"("string")"};
    EXPECT_EQ(guid_text(compute_guid(schema)), "095d71cf-1255-6b9d-5e33-0ad575b3df5d");

    // printf '"string"ns\0\0\1\2\1owner.tagsABkv\1rCONDITIONx\1'
    schema.references = {{"n", "s", 258}};
    schema.metadata =
        R"({"properties":{"k":"v"},"tags":{"owner.tags":["B","A"]},"sensitive":null})";
    schema.rule_set =
        R"({"domainRules":[{"expr":"x","disabled":true,"kind":"CONDITION","name":"r","doc":null}]})";
    EXPECT_EQ(guid_text(compute_guid(schema)), "b48ced7e-da9d-282f-d7cb-3257ae3c51fd");
}

TEST(Guid, IsParsedFromItsText) {
    const Guid guid = compute_guid({.text = "a"});
    EXPECT_EQ(parse_guid(guid_text(guid)), guid);
    EXPECT_FALSE(parse_guid("0cc175b9"));
    EXPECT_FALSE(parse_guid("zcc175b9-c0f1-b6a8-31c3-99e269772661"));
}

}  // namespace
}  // namespace registry

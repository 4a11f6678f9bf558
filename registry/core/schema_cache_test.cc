#include "registry/core/schema_cache.h"

#include <gtest/gtest.h>

#include "registry/core/state_fixture.h"

namespace registry {
namespace {

TEST(ResolveReferences, ListsEachNameOnceAfterItsDependencies) {
    State state;
    replay(state, avro_record(":.x:base", 1, 1, "base"));
    replay(state, avro_record(":.x:left", 1, 2, "left", {{"Base", "base", 1}}));
    replay(state, avro_record("right", 1, 1, "right", {{"Base", ":.x:base", 1}}));
    const std::vector<Reference> references = {{"Left", ":.x:left", 1}, {"Right", "right", 1}};
    const auto resolved = resolve_references(state, "top", references, {});
    ASSERT_TRUE(resolved.ok());
    std::string order;
    for (const ResolvedReference& reference : *resolved) order += reference.name + reference.text;
    EXPECT_EQ(order, "BasebaseLeftleftRightright");

    for (const Limits& limits : {Limits{.max_references = 2}, Limits{.max_bytes = 12}})
        EXPECT_TRUE(absl::IsResourceExhausted(
            resolve_references(state, "top", references, limits).status()));
    EXPECT_TRUE(
        absl::IsInvalidArgument(resolve_references(state, "top", {{"B", "base", 1}}, {}).status()));
}

TEST(ResolveReferences, EndsOnACycleInTheLog) {
    State state;
    replay(state, avro_record("a", 1, 1, "a", {{"B", "b", 1}}));
    replay(state, avro_record("b", 1, 2, "b", {{"A", "a", 1}}));
    EXPECT_EQ(resolve_references(state, "top", {{"A", "a", 1}}, {})->size(), 2U);
}

TEST(SchemaCache, EvictsTheLeastRecentlyUsedSchema) {
    State state;
    for (const int32_t n : {1, 2, 3}) replay(state, avro_record("a", n, n, R"("int")"));
    SchemaCache cache({}, 600);  // room for two
    const auto parse = [&](int32_t n) { return cache.parse(state, *state.find("a", n))->schema; };
    const SchemaPtr first = parse(1);
    const SchemaPtr second = parse(2);
    EXPECT_EQ(parse(1), first);
    parse(3);
    EXPECT_EQ(parse(1), first);
    EXPECT_NE(parse(2), second);
    EXPECT_LE(cache.bytes(), 600U);
}

}  // namespace
}  // namespace registry

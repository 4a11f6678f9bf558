#include "cli/records/filter.h"

#include <gtest/gtest.h>

namespace cli {
namespace {

bool order_matches(const FilterOptions& options) {
    RecordView record;
    record.key = "order-17";
    record.value = "\xff{\"total\": -5,\n\"city\": \"Plzeň (CZ)\"}";
    record.headers = {{"trace", "a=1"}, {"trace", "b"}, {"retry", std::nullopt}};
    return RecordFilter::compile(options).value().matches(record);
}

TEST(RecordFilter, ComparesTheWholeKey) {
    EXPECT_TRUE(order_matches({.key = "order-17"}));
    EXPECT_FALSE(order_matches({.key = "order-1"}));
}

TEST(RecordFilter, FindsRepeatedAndNullHeaders) {
    EXPECT_TRUE(order_matches({.headers = {"trace=a=1", "trace=b", "retry"}}));
    EXPECT_FALSE(order_matches({.headers = {"retry="}}));
    EXPECT_FALSE(order_matches({.headers = {"trace", "other"}}));
}

TEST(RecordFilter, SearchesValuesThatAreNotText) {
    EXPECT_TRUE(order_matches({.value = R"("total": -\d.*city)"}));
    EXPECT_FALSE(order_matches({.value = "order"}));
    EXPECT_FALSE(order_matches({.value = "PLZEŇ"}));
    EXPECT_TRUE(order_matches({.value = "PLZEŇ (", .ignore_case = true, .fixed_strings = true}));
}

TEST(RecordFilter, GrepsAllFieldsAndCombinesConditions) {
    for (const char* pattern : {"^order", "total", "^retry$", "a=1"})
        EXPECT_TRUE(order_matches({.grep = pattern})) << pattern;
    EXPECT_FALSE(order_matches({.key = "order-17", .grep = "absent"}));
}

TEST(RecordFilter, DistinguishesNullFromEmpty) {
    EXPECT_FALSE(RecordFilter::compile({.key = ""})->matches({}));
    EXPECT_FALSE(RecordFilter::compile({.value = ""})->matches({}));
    EXPECT_TRUE(RecordFilter::compile({})->matches({}));
}

TEST(RecordFilter, RejectsABadPattern) {
    EXPECT_TRUE(absl::IsInvalidArgument(RecordFilter::compile({.grep = "("}).status()));
}

TEST(MatchingTopics, MatchesWholeNamesOfUserTopics) {
    std::vector<Topic> topics(3);
    topics[0].name = "orders";
    topics[1].name = "orders-eu";
    topics[2].name = "__consumer_offsets";
    topics[2].is_internal = true;
    EXPECT_EQ(matching_topics(topics, {".*"})->size(), 2U);
    EXPECT_EQ(matching_topics(topics, {"orders", "none"})->size(), 1U);
    EXPECT_TRUE(absl::IsNotFound(matching_topics(topics, {"order"}).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(matching_topics(topics, {"*"}).status()));
}

}  // namespace
}  // namespace cli

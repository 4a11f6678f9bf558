#include "common/kafka/consumer_protocol.h"

#include <gtest/gtest.h>

#include "common/kafka/consumer_assignment.h"

namespace kafka {
namespace {

TEST(ConsumerProtocolTest, PayloadsRoundTrip) {
    const std::vector<std::string> topics{"orders", "returns"};
    const auto subscribed = subscription(topics);
    EXPECT_EQ(read_subscription(subscribed), topics);
    const TopicPartitions partitions{{"orders", 0}, {"orders", 7}, {"returns", 2}};
    EXPECT_EQ(assigned_partitions(assignment(partitions)), partitions);
}

TEST(ConsumerProtocolTest, ATruncatedSubscriptionIsRejected) {
    const auto whole = subscription({"orders"});
    const base::View bytes(whole);
    for (size_t size = 0; size < bytes.size() - sizeof(int32_t); ++size)
        EXPECT_FALSE(read_subscription(bytes.first(size))) << size;
    constexpr std::string_view max_count("\0\0\x7f\xff\xff\xff", 6);
    EXPECT_FALSE(read_subscription(base::as_bytes(max_count)));
}

/// The topic name is copied for each partition, and a partition takes only four bytes of input.
TEST(ConsumerProtocolTest, AnAssignmentWithAnOverlongTopicNameIsRejected) {
    const TopicPartitions longest{{std::string(249, 'a'), 0}};
    EXPECT_EQ(assigned_partitions(assignment(longest)), longest);
    EXPECT_TRUE(assigned_partitions(assignment({{std::string(250, 'a'), 0}})).empty());
}

TEST(ConsumerProtocolTest, ATruncatedAssignmentIsRejected) {
    const auto whole = assignment({{"orders", 1}, {"orders", 2}});
    const base::View bytes(whole);
    for (size_t size = 0; size < bytes.size() - sizeof(int32_t); ++size)
        EXPECT_TRUE(assigned_partitions(bytes.first(size)).empty()) << size;
}

TEST(ConsumerProtocolTest, ATopicThatIsNamedTwiceIsSubscribedToOnce) {
    const auto divided =
        assign_ranges({{"a", {"orders", "orders"}}, {"b", {"orders"}}}, {{"orders", 2}});
    EXPECT_EQ(divided.at("a"), (TopicPartitions{{"orders", 0}}));
    EXPECT_EQ(divided.at("b"), (TopicPartitions{{"orders", 1}}));
}

TEST(ConsumerProtocolTest, RangesMatchKafkas) {
    const std::map<std::string, std::vector<std::string>> topics{
        {"a", {"orders"}}, {"b", {"orders", "returns"}}, {"c", {}}};
    const auto divided = assign_ranges(topics, {{"orders", 5}, {"returns", 1}, {"gone", 0}});
    EXPECT_EQ(divided.at("a"), (TopicPartitions{{"orders", 0}, {"orders", 1}, {"orders", 2}}));
    EXPECT_EQ(divided.at("b"), (TopicPartitions{{"orders", 3}, {"orders", 4}, {"returns", 0}}));
    EXPECT_TRUE(divided.at("c").empty());
}

}  // namespace
}  // namespace kafka

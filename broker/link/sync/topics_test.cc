#include "broker/link/testing.h"

namespace broker::linking {
namespace {

using TopicSyncTest = LinkTest;

TEST_F(TopicSyncTest, ANameThatExistsHereIsReportedEvenOnceTheSourceIsGone) {
    source.add_topic("orders", 5);
    start();
    EXPECT_EQ(condition(), "incomplete");
    EXPECT_EQ(log_end("orders"), 0);
    source.is_down = true;
    pass(6000);
    EXPECT_THAT(sync_error("topics"), HasSubstr("connection refused"));
    EXPECT_THAT(kafka::missing_topics(status()), HasSubstr("orders"));
    source.is_down = false;
    alter({{"topics.exclude", "orders"}});
    EXPECT_TRUE(within(3000, [&] { return condition() == "caught up"; }));
}

TEST_F(TopicSyncTest, APartitionThatCantBeCreatedMakesTheLinkIncomplete) {
    start();
    controller_faults.ignores_topics = true;
    source.topics["events"].logs.push_back({.end = 5});
    pass(5000);
    EXPECT_EQ(condition(), "incomplete");
    controller_faults.ignores_topics = false;
    EXPECT_TRUE(within(7000, [&] { return condition() == "caught up"; }));
    EXPECT_EQ(status().topics.at(0).partitions.at(1).progress.end_offset, 5);
}

TEST_F(TopicSyncTest, CreatesNoCopyWithoutTheSourcesOptions) {
    source.failing = {Api::describe_configs};
    start();
    EXPECT_EQ(state("events"), std::nullopt);
    EXPECT_EQ(condition(), "incomplete");
    source.failing.clear();
    ASSERT_TRUE(within(1100, [&] { return state("events").has_value(); }));
    EXPECT_EQ(image().topic("events")->configs->at("retention.ms"), "-1");
}

TEST_F(TopicSyncTest, TheStartAppliesToTheFirstTopicsEvenAfterAFailedSync) {
    source.failing = {Api::describe_configs};
    start({{"start", "500"}});
    source.failing.clear();
    pass(2000);
    source.add_topic("later");
    ASSERT_TRUE(within(5000, [&] { return state("later").has_value(); }));
    EXPECT_EQ(image().topic("events")->copy->first_later_partition, std::nullopt);
    EXPECT_EQ(image().topic("later")->copy->first_later_partition, 0);
}

TEST_F(TopicSyncTest, ATopicThatTheSourceCreatesAgainStopsAndKeepsItsRecords) {
    start();
    source.delayed = {Api::fetch};  // the fake fetches by name, and would serve the new topic
    source.add_topic("events", 50);
    source.groups["app"].positions[{"events", 0}] = {4};
    EXPECT_TRUE(
        within(20'000, [&] { return failure("events") == base::CopyFailure::topic_deleted; }));
    source.delayed.clear();
    pass(2000);
    EXPECT_EQ(log_end("events"), 10);
    EXPECT_EQ(home.position("app", "events"), -1) << "it is a position in another log";
}

}  // namespace
}  // namespace broker::linking

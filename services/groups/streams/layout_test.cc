#include "services/groups/streams/layout.h"

#include <gmock/gmock.h>

#include "services/groups/fake_cluster.h"

namespace groups::streams {
namespace {

using testing::HasSubstr;
using testing::Optional;

/// Subtopology 0 repartitions `in`. Subtopology 1 reads the result, and has a store.
class LayoutTest : public testing::Test {
  protected:
    LayoutTest() { cluster.set_topic("in", 4); }
    kafka::StreamsSubtopology& reader() { return topology.subtopologies[1]; }
    void join_with_table(int32_t partitions) {
        cluster.set_topic("table", partitions);
        reader().source_topics = {"table"};
        reader().copartition_groups = {{.source_topics = {0}, .repartition_source_topics = {0}}};
    }
    Layout layout() const { return layout_of(topology, cluster); }
    Status problem() const { return layout().problem.value_or(Status{}); }

    FakeCluster cluster;
    kafka::StreamsTopology topology{
        .subtopologies = {
            {.subtopology_id = "0", .source_topics = {"in"}, .repartition_sink_topics = {"by-key"}},
            {.subtopology_id = "1",
             .state_changelog_topics = {{.name = "log"}},
             .repartition_source_topics = {{.name = "by-key"}}}}};
};

TEST_F(LayoutTest, HasTasksOnceItsInternalTopicsExist) {
    EXPECT_EQ(problem(), (Status{StatusCode::missing_internal_topics,
                                 "Internal topics are missing: by-key, log"}));
    EXPECT_THAT(layout().stateless, testing::IsEmpty());
    for (const auto& topic : layout().missing_topics)
        cluster.set_topic(topic.name, topic.partitions);
    EXPECT_EQ(layout().problem, std::nullopt);
    EXPECT_EQ(layout().stateless.size(), 4U);
    EXPECT_EQ(layout().stateful.size(), 4U);
}

TEST_F(LayoutTest, AStatedOrCopartitionedCountReachesTheChangelog) {
    reader().repartition_source_topics[0].partitions = 7;
    EXPECT_EQ(layout().partitions, (PartitionCounts{{"in", 4}, {"by-key", 7}, {"log", 7}}));
    join_with_table(2);
    EXPECT_EQ(problem().status_code, StatusCode::incorrectly_partitioned_topics);
    reader().repartition_source_topics[0].partitions = 0;
    EXPECT_EQ(layout().partitions,
              (PartitionCounts{{"in", 4}, {"table", 2}, {"by-key", 2}, {"log", 2}}));
}

TEST_F(LayoutTest, NothingIsCreatedWhileATopicIsMissingOrHasAnotherCount) {
    cluster.set_topic("log", 3);
    EXPECT_THAT(problem().status_detail,
                HasSubstr("log has different number of partitions: expected 4"));
    EXPECT_THAT(layout().missing_topics, testing::IsEmpty());
    cluster.delete_topic("in");
    EXPECT_EQ(problem(),
              (Status{StatusCode::missing_source_topics, "Source topics in are missing."}));
}

TEST_F(LayoutTest, TheNumberOfTasksIsLimited) {
    reader().repartition_source_topics[0].partitions = INT32_MAX;
    EXPECT_THAT(problem().status_detail, HasSubstr("but the limit is 100000"));
}

TEST_F(LayoutTest, SomeTopologiesAreInvalidInAnyCluster) {
    const auto error_with = [this](auto change) {
        auto changed = topology;
        change(changed.subtopologies[1]);
        return topology_error(changed);
    };
    EXPECT_EQ(topology_error(topology), std::nullopt);
    EXPECT_THAT(error_with([](auto& s) { s.subtopology_id = "0"; }), Optional(HasSubstr("Two")));
    EXPECT_THAT(error_with([](auto& s) { s.subtopology_id.resize(16); }),
                Optional(HasSubstr("15 bytes")));
    EXPECT_THAT(error_with([](auto& s) { s.state_changelog_topics[0].partitions = 1; }),
                Optional(HasSubstr("Changelog")));
    EXPECT_THAT(error_with([](auto& s) { s.repartition_source_topics.clear(); }),
                Optional(HasSubstr("no source")));
    EXPECT_THAT(error_with([](auto& s) { s.repartition_source_topics[0].name = "other"; }),
                Optional(HasSubstr("no partition count")));
    EXPECT_THAT(error_with([](auto& s) { s.copartition_groups = {{.source_topics = {0}}}; }),
                Optional(HasSubstr("index")));
    topology.subtopologies.resize(1001);
    EXPECT_THAT(topology_error(topology), Optional(HasSubstr("more than 1000")));
}

}  // namespace
}  // namespace groups::streams

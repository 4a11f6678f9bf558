#include "services/link/sync_topics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "services/link/sync_fixture.h"

namespace links {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr int8_t kSetForTopic = 1, kBrokerDefault = 4;
constexpr base::TopicId kOrigin{9, 1};

class TopicSyncTest : public testing::Test, protected SyncFixture {
  protected:
    SourceTopicRow& at_source(const std::string& name, size_t partitions = 1,
                              base::TopicId id = kOrigin) {
        SourceTopicRow& row = source.topics.emplace_back();
        row.name = name;
        row.topic_id = id;
        row.partitions.resize(partitions);
        return row;
    }
    void describe(const std::string& name, const std::string& value, int8_t origin) {
        configs.push_back({.name = name, .value = value, .config_source = origin});
    }
    TopicSelection select(base::InstantMs now = 0) {
        return selector.select(image(), link(), settings, source, now);
    }
    std::vector<std::string> selected() {
        std::vector<std::string> names;
        for (const auto& topic : select().topics) names.push_back(topic.name);
        return names;
    }
    /// Returns the changes of the only selected topic, as "name=value" or "-name".
    std::vector<std::string> changed_configs() {
        std::vector<std::string> out;
        if (const auto change = topic_change(select().topics.at(0), &configs, settings, left_out))
            for (const auto& c : change->configs)
                out.push_back(c.value ? c.name + "=" + *c.value : "-" + c.name);
        return out;
    }

    config::LinkSettings settings;
    kafka::MetadataResponse source;
    SourceConfigs configs;
    TopicSelector selector;
    Notes left_out;
};

TEST_F(TopicSyncTest, SelectsByPatternAndNeverTheClustersOwnTopics) {
    for (const char* name : {"orders", "tmp-1", "__consumer_offsets", "__canary", "__named"})
        at_source(name);
    at_source("hidden").is_internal = true;
    settings.topics = {{"*", "__named", "__consumer_offsets"}, {"tmp-*"}};
    EXPECT_THAT(selected(), ElementsAre("__named", "orders"));
}

TEST_F(TopicSyncTest, NeverTouchesATopicThatIsNotTheLinks) {
    add_topic("orders", 1);
    at_source("orders", 3);
    EXPECT_TRUE(selected().empty());
    EXPECT_THAT(select().problems.at("orders").text(), HasSubstr("exists here"));
}

TEST_F(TopicSyncTest, KeepsUpdatingACopyThatNoLongerMatchesButNotOneThatIsCutOver) {
    add_copy("orders", 1);
    add_copy("done", 1, {.state = base::CopyState::writable});
    at_source("orders");
    at_source("done");
    settings.topics = {{"done"}, {}};
    EXPECT_THAT(selected(), ElementsAre("orders"));
    EXPECT_TRUE(select().problems.empty());
}

TEST_F(TopicSyncTest, CreatesATopicWithItsOwnOptionsAndItsEffectiveRetention) {
    at_source("orders");
    describe("retention.ms", "31536000000", kBrokerDefault);
    describe("segment.ms", "5", kBrokerDefault);
    describe("segment.bytes", "2048", kSetForTopic);
    describe("min.insync.replicas", "5", kSetForTopic);
    describe("remote.storage.enable", "true", kSetForTopic);
    describe("leader.replication.throttled.replicas", "0:1", kSetForTopic);
    describe("vendor.option", "1", kSetForTopic);
    EXPECT_THAT(changed_configs(), ElementsAre("retention.ms=31536000000", "segment.bytes=2048"));
    EXPECT_THAT(left_out.text(), testing::EndsWith("left out: vendor.option"));
}

TEST_F(TopicSyncTest, WithoutOptionsACopyGrowsButNoneIsCreated) {
    add_copy("grows", 1, {}, {{"segment.bytes", "2048"}});
    at_source("grows", 2);
    at_source("new");
    const auto topics = select().topics;
    EXPECT_EQ(topic_change(topics.at(0), nullptr, settings, left_out),
              (kafka::SyncLinkRequest::Topic{"grows", {}, 2, {}}));
    EXPECT_FALSE(topic_change(topics.at(1), nullptr, settings, left_out));
}

TEST_F(TopicSyncTest, FollowsChangedAndRemovedOptionsButKeepsThisClustersOwn) {
    add_copy("orders", 1, {},
             {{"retention.ms", "5"}, {"segment.ms", "7"}, {"min.insync.replicas", "1"}});
    at_source("orders");
    describe("retention.ms", "6", kBrokerDefault);
    EXPECT_THAT(changed_configs(), ElementsAre("retention.ms=6", "-segment.ms"));
    settings.sync_topic_configs = false;
    EXPECT_TRUE(changed_configs().empty());
}

TEST_F(TopicSyncTest, OnlyRaisesTheRetentionOfACopyThatMayKeepMore) {
    add_copy("orders", 1, {}, {{"retention.ms", "-1"}, {"retention.bytes", "100"}});
    at_source("orders");
    describe("retention.ms", "6", kSetForTopic);
    describe("retention.bytes", "-1", kSetForTopic);
    settings.follow_log_start = false;
    EXPECT_THAT(changed_configs(), ElementsAre("retention.bytes=-1"));
}

TEST_F(TopicSyncTest, DoesNotBeginToCompactACopyThatMayKeepMore) {
    add_copy("orders", 1, {}, {{"cleanup.policy", "delete"}});
    at_source("orders");
    describe("cleanup.policy", "compact", kSetForTopic);
    EXPECT_THAT(changed_configs(), ElementsAre("cleanup.policy=compact"));
    settings.follow_log_start = false;
    EXPECT_THAT(changed_configs(), ElementsAre("cleanup.policy="));
}

TEST_F(TopicSyncTest, CopiesTheSchemasIntoTheRegistryWhateverThePatterns) {
    at_source("_schemas").is_internal = true;
    settings.topics = {{"orders"}, {}};
    EXPECT_THAT(changed_configs(), ElementsAre("schema.registry.store=true"));
    settings.schemas_topic = "";
    EXPECT_TRUE(selected().empty());
}

TEST_F(TopicSyncTest, ReportsADeletionOnlyOnceItHasLasted) {
    const auto id = add_copy("orders", 1, {.source_topic_id = kOrigin, .epoch = 4});
    EXPECT_TRUE(select(0).deletions.empty());
    at_source("orders");
    EXPECT_TRUE(select(2000).problems.empty());
    source.topics.front().topic_id = {9, 2};
    EXPECT_TRUE(select(4000).deletions.empty());
    const auto selection = select(4000 + TopicSelector::deletion_delay_ms);
    EXPECT_TRUE(selection.topics.empty());
    ASSERT_EQ(selection.deletions.size(), 1U);
    EXPECT_EQ(selection.deletions.front().topic_id, id);
    EXPECT_EQ(selection.deletions.front().state_epoch, 4);
    fail_partition(id, 0);
    EXPECT_TRUE(select(20'000).deletions.empty());
}

TEST_F(TopicSyncTest, WithoutIdsFewerPartitionsShowAnotherTopic) {
    add_copy("orders", 2);
    EXPECT_TRUE(is_origin_of(at_source("orders", 2, {}), *image().topic("orders")));
    EXPECT_TRUE(is_origin_of(at_source("orders", 3), *image().topic("orders")));
    EXPECT_FALSE(is_origin_of(at_source("orders", 1, {}), *image().topic("orders")));
}

TEST_F(TopicSyncTest, AReversedTopicKeepsALongerRetentionThatItInherits) {
    cluster.replay({metadata::copied_partition_record(
        add_copy("orders", 1), 0, {.reversal_epoch = 1, .reversal_offset = 5})});
    at_source("orders");
    describe("retention.ms", "6", kSetForTopic);
    SelectedTopic topic = select().topics.at(0);
    topic.retention["retention.ms"] = "-1";
    EXPECT_FALSE(topic_change(topic, &configs, settings, left_out));
    topic.retention["retention.ms"] = "5";
    EXPECT_TRUE(topic_change(topic, &configs, settings, left_out));
}

TEST_F(TopicSyncTest, ADeletedTopicsNameIsFreeAgain) {
    metadata::Link changed = link();
    changed.options = {{"bootstrap.servers", "kafka:9092"}};
    changed.deleted_topics = {"orders"};
    cluster.replay({metadata::link_record(changed)});
    at_source("orders");
    EXPECT_TRUE(selected().empty());
    add_topic("orders", 1);
    EXPECT_TRUE(select().problems.empty());
    EXPECT_EQ(link_that_selects(image(), "orders"), nullptr);
    EXPECT_EQ(link_that_selects(image(), "__consumer_offsets"), nullptr);
    EXPECT_NE(link_that_selects(image(), "payments"), nullptr);
}

TEST_F(TopicSyncTest, FindsNamedTopicsThatTheSourceDoesNotList) {
    at_source("orders");
    settings.topics = {{"orders", "payments", "tmp", "shop*"}, {"tmp"}};
    EXPECT_THAT(unlisted_topics(source, settings), ElementsAre("payments"));
}

}  // namespace
}  // namespace links

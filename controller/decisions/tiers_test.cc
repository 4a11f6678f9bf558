#include "controller/decisions/tiers.h"

#include <gmock/gmock.h>

#include "absl/strings/escaping.h"
#include "common/metadata/bucket.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/delta.h"
#include "common/metadata/features.h"
#include "common/metadata/tier.h"
#include "controller/decisions/testing.h"

namespace controller {
namespace {

class TiersTest : public testing::Test {
  protected:
    using Code = kafka::ErrorCode;

    TiersTest() {
        cluster.static_configs["remote.log.storage.system.enable"] = "true";
        cluster.replay(
            {metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithTiers),
             metadata::topic_record("t", kTopic)});
        for (const int32_t index : {0, 1})
            cluster.replay({metadata::partition_record(
                kTopic, {.index = index, .replicas = {k0}, .leader = k0, .leader_epoch = 4})});
    }

    Code propose(const base::Tier& tier, int32_t partition = 0, int32_t epoch = 4) {
        return cluster.commit(commit_tier(cluster.state(), {0, kTopic, partition, epoch, tier}))
            .error_code;
    }
    base::Tier committed() const { return metadata::tier_of(*cluster.image()->topic(kTopic), 0); }
    /// Empty if a tiered topic may have these configs.
    std::string error_of(config::Configs configs, const std::string& topic = "t") const {
        configs.try_emplace("remote.storage.enable", "true");
        return tiering_error(cluster.state(), topic, configs).value_or(kafka::Error{}).message;
    }

    TestCluster cluster{1};
    const base::Tier first{
        .version = 1, .end = 10, .last_epoch = 4, .bucket_id = 7, .manifest = "a"};
};

TEST_F(TiersTest, OnlyTheCurrentLeaderCommitsAndOnlyTheNextVersion) {
    EXPECT_EQ(propose(first, 0, 3), Code::fenced_leader_epoch);
    EXPECT_EQ(propose({.version = 2}), Code::invalid_update_version);
    const auto before = cluster.image();
    EXPECT_EQ(propose(first), Code::none);
    EXPECT_EQ(propose(first), Code::none) << "a repeated request";
    EXPECT_EQ(propose({.version = 1, .bucket_id = 7, .manifest = "b"}),
              Code::invalid_update_version);
    const auto from_snapshot = through_a_snapshot(*cluster.image());
    EXPECT_EQ(metadata::tier_of(*from_snapshot->topic(kTopic), 0), first);
    EXPECT_THAT(metadata::Delta::between(before, from_snapshot)->topics().at(kTopic).partitions,
                testing::ElementsAre(0));
}

TEST_F(TiersTest, AnUploadInProgressDoesNotUndoDeleteRecords) {
    EXPECT_EQ(propose({.start = 5}), Code::none);
    EXPECT_EQ(propose(first), Code::none);
    EXPECT_EQ(committed().start, 5);
    EXPECT_EQ(committed().manifest, "a");
}

TEST_F(TiersTest, AllPartitionsUseOneBucket) {
    ASSERT_EQ(propose(first), Code::none);
    EXPECT_EQ(propose({.version = 1, .bucket_id = 8, .manifest = "b"}, 1), Code::invalid_config);
    EXPECT_EQ(propose({.version = 2}), Code::none);
    EXPECT_EQ(propose({.version = 1, .bucket_id = 8, .manifest = "b"}, 1), Code::none);
}

TEST_F(TiersTest, ObjectsAreDeletedOnlyOnceTheTopicCannotComeBack) {
    ASSERT_EQ(propose(first), Code::none);
    cluster.replay({metadata::deleted_topic_record({cluster.image()->topic(kTopic)})});
    EXPECT_TRUE(cluster.image()->tier_removals().empty());
    EXPECT_EQ(
        metadata::tier_of(*through_a_snapshot(*cluster.image())->deleted_topic(kTopic)->topic, 0),
        first);
    cluster.replay({metadata::remove_topic_record(kTopic)});
    EXPECT_TRUE(through_a_snapshot(*cluster.image())->tier_removals().contains(kTopic));
    EXPECT_TRUE(metadata::has_or_had_tiers(*cluster.image()));
    EXPECT_EQ(propose({}, kafka::CommitTierRequest::topic_removed), Code::none);
    EXPECT_FALSE(metadata::has_or_had_tiers(*cluster.image()));
}

TEST_F(TiersTest, ConfigsFollowKafkasRules) {
    using testing::HasSubstr;
    EXPECT_EQ(error_of({{"local.retention.ms", "1"}, {"retention.ms", "-1"}}), "");
    EXPECT_THAT(error_of({{"cleanup.policy", "delete,compact"}}), HasSubstr("compacted"));
    EXPECT_THAT(error_of({{"local.retention.ms", "-1"}}),
                HasSubstr("must not exceed retention.ms"));
    EXPECT_THAT(error_of({{"local.retention.bytes", "2"}, {"retention.bytes", "1"}}),
                HasSubstr("must not exceed retention.bytes=1"));
    EXPECT_THAT(error_of({{"local.retention.ms", "1"}, {"remote.log.copy.disable", "true"}}),
                HasSubstr("must be -2"));
    EXPECT_THAT(error_of({}, "__consumer_offsets"), HasSubstr("internal"));
    cluster.replay(
        {metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithLinks)});
    EXPECT_THAT(error_of({}), HasSubstr("metadata.version"));
    cluster.static_configs.clear();
    EXPECT_THAT(error_of({}), HasSubstr("remote.log.storage.system.enable"));
}

TEST_F(TiersTest, SwitchingOffMustBeConfirmed) {
    cluster.replay({metadata::topic_config_record("t", "remote.storage.enable", "true")});
    EXPECT_TRUE(tiering_error(cluster.state(), "t", {}));
    EXPECT_FALSE(tiering_error(cluster.state(), "t", {{"remote.log.delete.on.disable", "true"}}));
}

class BucketTest : public testing::Test {
  protected:
    BucketTest() {
        cluster.replay(
            {metadata::feature_record(metadata::kMetadataVersion, metadata::kLevelWithBucket)});
    }

    void report(int32_t broker, const metadata::BucketView& view, bool is_claim = false) {
        cluster.commit(
            report_bucket(cluster.state(), {broker, view.bucket_id, view.key_ids, is_claim}));
    }
    bool may_write(const metadata::BucketView& view) const {
        return metadata::check_bucket_view(*cluster.image(), view).ok();
    }

    TestCluster cluster{3};
};

TEST_F(BucketTest, TheBrokerThatReportsFirstDoesNotDecide) {
    for (const metadata::BucketView& odd : {metadata::BucketView{8, {"a"}}, {7, {"b"}}, {7, {}}}) {
        cluster.replay({metadata::bucket_record({})});
        report(0, odd);
        report(1, {7, {"a"}});
        EXPECT_FALSE(may_write(odd) || may_write({7, {"a"}}));
        report(2, {7, {"a"}});
        EXPECT_TRUE(may_write({7, {"a"}}));
        EXPECT_FALSE(may_write(odd));
        EXPECT_EQ(metadata::bucket_keeper(*cluster.image()).value, 1);
    }
}

TEST_F(BucketTest, TheStoredRecordIsRead) {
    metadata::v1::Record record;
    ASSERT_TRUE(record.ParseFromString(
        absl::HexStringToBytes("ca011c0907000000000000001201611a0e08011107000000000000001a0161")));
    cluster.replay({record});
    EXPECT_EQ(cluster.image()->bucket(), (metadata::Bucket{7, {"a"}, {{{1}, {7, {"a"}}}}}));
}

TEST_F(BucketTest, AKeyIsReplacedOneBrokerAtATime) {
    const metadata::BucketView before{7, {"a"}}, added{7, {"a", "b"}}, first{7, {"b", "a"}};
    for (const auto& view : {before, added})
        for (const int32_t broker : {0, 1, 2}) report(broker, view);
    report(0, first);
    EXPECT_TRUE(may_write(first) && may_write(added) && may_write({7, {"b"}}));
    EXPECT_FALSE(may_write(before));
}

TEST_F(BucketTest, OnlyAClaimReplacesAKeyThatNoBrokerHas) {
    for (const char* key : {"a", "b"})
        for (const int32_t broker : {0, 1, 2}) report(broker, {7, {key}});
    EXPECT_FALSE(may_write({7, {"b"}}));
    report(1, {7, {"b"}}, true);
    EXPECT_TRUE(may_write({7, {"b"}}));
    EXPECT_FALSE(may_write({7, {"a"}}));
}

}  // namespace
}  // namespace controller

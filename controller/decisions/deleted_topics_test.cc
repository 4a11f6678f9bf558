#include "controller/decisions/deleted_topics.h"

#include <gmock/gmock.h>

#include "common/config/broker_options.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/features.h"
#include "common/metadata/link.h"
#include "common/metadata/link_records.h"
#include "controller/decisions/features.h"
#include "controller/decisions/log_reports.h"
#include "controller/decisions/recovery.h"
#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace controller {
namespace {

class DeletedTopicsTest : public testing::Test {
  protected:
    using Action = kafka::AlterDeletedTopicRequest::Action;
    using Code = kafka::ErrorCode;
    static constexpr int64_t retention_ms = 1000;

    DeletedTopicsTest() {
        cluster.static_configs[config::kDeletedTopicRetention] = std::to_string(retention_ms);
        set_level(metadata::kLevelWithSafeguards);
        for (const auto id : {k0, k1, k2}) start(id, 1);
        create("t", kTopic);
    }

    void set_level(int16_t level) {
        cluster.replay({metadata::feature_record(metadata::kMetadataVersion, level)});
    }
    /// After a crash, on the disk with this number.
    void start(base::BrokerId id, uint64_t disk) {
        const int64_t epoch = cluster.image()->position().index + 1;
        const metadata::Broker broker{.id = id,
                                      .incarnation = {9, static_cast<uint64_t>(epoch)},
                                      .features = metadata::supported_features(),
                                      .log_dirs = {{disk, disk}}};
        cluster.commit(*register_broker(cluster.state(), {broker, -1}, epoch, false));
        cluster.commit(*beat(cluster.state(), id, epoch));
    }
    void create(const std::string& name, const base::TopicId& id, int32_t partitions = 1) {
        Records records{metadata::topic_record(name, id)};
        for (int32_t i = 0; i < partitions; ++i)
            records.push_back(metadata::partition_record(id, {.index = i,
                                                              .replicas = {k0, k1, k2},
                                                              .isr = {k0, k1, k2},
                                                              .leader = k0,
                                                              .leader_epoch = 4}));
        cluster.replay(std::move(records));
    }
    int64_t remove(const std::string& name, base::TimestampMs now = 0,
                   kafka::Disposal disposal = kafka::Disposal::keep) {
        const kafka::DeleteTopicsRequest request{.topic_names = {name}, .disposal = disposal};
        const auto row = cluster.commit(delete_topics(cluster.state(), request, now)).responses[0];
        EXPECT_EQ(row.error_code, Code::none);
        return row.kept_for_ms;
    }
    Code alter(Action action, const std::string& name = "t", bool validate_only = false) {
        return cluster
            .commit(alter_deleted_topic(cluster.state(), {action, kTopic, name, validate_only}))
            .error_code;
    }
    void report(base::BrokerId id, base::Offset end) {
        kafka::ReportLogsRequest request{.broker_id = id.value,
                                         .broker_epoch = cluster.image()->broker(id)->epoch};
        auto& p = request.partitions.emplace_back();
        p.topic_id = kTopic;
        p.leader_epoch = row().leader_epoch;
        p.kind = kafka::ReportLogsRequest::Kind::contents;
        p.end_offset = end;
        p.intact = p.durable = true;
        if (end > 0) p.epochs.push_back({4, end});
        EXPECT_EQ(cluster.commit(report_logs(cluster.state(), request)).error_code, Code::none);
    }
    const metadata::Partition& row() const { return *cluster.image()->partition({kTopic, 0}); }
    std::vector<std::string> deleted_names() const {
        std::vector<std::string> names;
        for (const auto& topic : describe_deleted_topics(cluster.state(), {}).topics)
            names.push_back(topic.name);
        return names;
    }
    void expire(base::TimestampMs now) {
        cluster.replay(erase_expired_topics(cluster.state(), now));
    }

    TestCluster cluster{0};
};

TEST_F(DeletedTopicsTest, AnUndeletedTopicElectsSafelyByItsLogs) {
    EXPECT_EQ(remove("t"), retention_ms);
    EXPECT_EQ(alter(Action::undelete, "t", true), Code::none);
    EXPECT_EQ(cluster.image()->topic("t"), nullptr) << "only validated";
    EXPECT_EQ(alter(Action::undelete), Code::none);
    EXPECT_EQ(row().leader, metadata::kNoBroker);
    EXPECT_EQ(row().undelete_epoch, 5);
    report(k0, 90);
    report(k1, 100);
    EXPECT_EQ(row().leader, k1);
    EXPECT_TRUE(row().last_recovery.safe);
    EXPECT_EQ(row().undelete_epoch, 5);
    EXPECT_EQ(alter(Action::undelete), Code::none) << "a retry";
    EXPECT_EQ(row().leader, k1);
    EXPECT_EQ(alter(Action::erase), Code::topic_already_exists);
}

TEST_F(DeletedTopicsTest, DisksThatWereReplacedMeanwhileDoNotWinTheElection) {
    remove("t");
    start(k0, 2);
    cluster.commit(*unregister_broker(cluster.state(), k1));
    start(k1, 2);
    start(k2, 1);
    ASSERT_EQ(alter(Action::undelete), Code::none);
    report(k0, 0);
    report(k1, 0);
    EXPECT_EQ(row().leader, metadata::kNoBroker);
    report(k2, 100);
    EXPECT_EQ(row().leader, k2);
}

TEST_F(DeletedTopicsTest, APartitionWithoutAnyWitnessIsNamedAndStaysOffline) {
    remove("t");
    for (const auto id : {k0, k1, k2}) start(id, 2);
    EXPECT_THAT(describe_deleted_topics(cluster.state(), {}).topics.at(0).lost_partitions,
                testing::ElementsAre(0));
    ASSERT_EQ(alter(Action::undelete), Code::none);
    for (const auto id : {k0, k1, k2}) report(id, 0);
    EXPECT_EQ(row().leader, metadata::kNoBroker);
}

TEST_F(DeletedTopicsTest, TheNameMustBeFreeAndOrdinary) {
    remove("t");
    create("t", {1, 2});
    EXPECT_EQ(alter(Action::undelete, "t"), Code::topic_already_exists);
    EXPECT_EQ(alter(Action::undelete, "a/b"), Code::invalid_topic_exception);
    EXPECT_EQ(alter(Action::undelete, "__consumer_offsets"), Code::invalid_topic_exception);
    EXPECT_EQ(alter(static_cast<Action>(2), "u"), Code::invalid_request);
    EXPECT_EQ(alter(Action::undelete, "u"), Code::none);
    EXPECT_EQ(cluster.image()->topic("u")->id, kTopic);
}

TEST_F(DeletedTopicsTest, OnlyAClientThatAsksGetsTheTaggedField) {
    EXPECT_EQ(remove("t", 0, kafka::Disposal::unspecified), 0);
    EXPECT_THAT(deleted_names(), testing::ElementsAre("t"));
}

TEST_F(DeletedTopicsTest, SomeTopicsAreErasedAtOnce) {
    EXPECT_EQ(remove("t", 0, kafka::Disposal::erase), 0);
    create("copy", {1, 2});
    cluster.replay({metadata::copy_record({1, 2}, {.state = base::CopyState::paused})});
    EXPECT_EQ(remove("copy"), 0);
    set_level(metadata::kLevelWithLinks);
    create("low-level", {1, 3});
    EXPECT_EQ(remove("low-level"), 0);
    set_level(metadata::kLevelWithSafeguards);
    cluster.static_configs.clear();
    create("upgraded", {1, 4});
    EXPECT_EQ(remove("upgraded"), 0) << "the cluster was founded without the default";
    EXPECT_THAT(deleted_names(), testing::IsEmpty());
}

TEST_F(DeletedTopicsTest, TopicsExpireByTheCurrentRetention) {
    create("later", {1, 2});
    remove("later", 600);
    remove("t", 100);
    expire(1099);
    EXPECT_THAT(deleted_names(), testing::ElementsAre("t", "later"));
    expire(1100);
    EXPECT_THAT(deleted_names(), testing::ElementsAre("later"));
    EXPECT_EQ(alter(Action::undelete), Code::unknown_topic_id);
    cluster.static_configs[config::kDeletedTopicRetention] = std::to_string(INT64_MAX);
    expire(INT64_MAX - 1);
    EXPECT_THAT(deleted_names(), testing::ElementsAre("later"));
    cluster.static_configs[config::kDeletedTopicRetention] = "0";
    expire(0);
    EXPECT_THAT(deleted_names(), testing::IsEmpty());
}

TEST_F(DeletedTopicsTest, TheOldestMakeRoomForTooManyPartitions) {
    remove("t", 1);
    base::TimestampMs now = 1;
    for (const char* name : {"c", "a", "d", "b"}) {
        create(name, {2, static_cast<uint64_t>(now)},
               static_cast<int32_t>(max_deleted_partitions / 4));
        remove(name, ++now);
    }
    expire(now);
    EXPECT_THAT(deleted_names(), testing::ElementsAre("c", "a", "d", "b"));
}

TEST_F(DeletedTopicsTest, ATenantThatDeletesTooMuchLosesItsOwnTopics) {
    remove("t", 1);
    base::TimestampMs now = 1;
    for (const char* name : {"testc", "testa", "testd", "testb"}) {
        create(name, {2, static_cast<uint64_t>(now)},
               static_cast<int32_t>(max_deleted_partitions / 4));
        remove(name, ++now);
    }
    expire(now);
    EXPECT_THAT(deleted_names(), testing::ElementsAre("t", "testa", "testd", "testb"));
}

TEST_F(DeletedTopicsTest, ABrokerCanHaveOnlyDeletedTopicsErased) {
    create("live", {1, 2});
    remove("t");
    const std::vector<base::TopicId> ids{kTopic, kTopic, {1, 2}, {1, 3}};
    cluster.replay(erase_topics(*cluster.image(), ids));
    EXPECT_THAT(deleted_names(), testing::IsEmpty());
    EXPECT_NE(cluster.image()->topic("live"), nullptr);
}

TEST_F(DeletedTopicsTest, ADowngradeWaitsForTheirErasure) {
    const auto downgrade = [this] {
        kafka::UpdateFeaturesRequest request;
        request.feature_updates.push_back({.feature = metadata::kMetadataVersion,
                                           .max_version_level = metadata::kLevelWithLinks,
                                           .allow_downgrade = true});
        return update_features(cluster.state(), {}, request).response;
    };
    remove("t");
    EXPECT_THAT(downgrade().error_message.value_or(""), testing::HasSubstr("deleted topics"));
    EXPECT_EQ(alter(Action::erase), Code::none);
    EXPECT_EQ(downgrade().error_code, Code::none);
}

TEST_F(DeletedTopicsTest, AForcedRecoveryForgetsThem) {
    remove("t");
    EXPECT_TRUE((*recovered_image(cluster.image(), 1))->deleted_topics().empty());
}

}  // namespace
}  // namespace controller

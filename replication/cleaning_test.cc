#include "replication/cleaning.h"

#include "common/io/trusted_clock.h"
#include "replication/partition_fixture.h"
#include "replication/partitions.h"
#include "storage/segment.h"

namespace replication {
namespace {

using std::chrono::milliseconds;

class NoRepairSources final : public Donors {
  public:
    void fetch(io::Shard&, const base::TopicPartition&, base::BrokerId, base::Offset, uint32_t,
               Done) override {
        ADD_FAILURE() << "there is no other replica";
    }
};

/// Two partitions of a compacted topic, whose segments hold two batches each.
class CleaningTest : public ::testing::Test {
  protected:
    static constexpr base::TopicPartition other{.topic = {1, 2}, .index = 1};

    CleaningTest() {
        EXPECT_TRUE(disk.make_directories("/data").ok());
        settings.topic = "orders";
        settings.log.segment_bytes = 160;
        settings.log.retention_ms = -1;
        settings.log.cleanup_compact = true;
        settings.log.cleanup_delete = false;
        partitions.connect({{&peers, &peers}});
        partitions.registered(replication::testing::kBrokerEpoch);
        shards.settle();
        for (const auto& id : {kId, other}) {
            partitions.open(id, settings, replication::testing::led_alone(0),
                            [](const base::Status& status) { EXPECT_TRUE(status.ok()) << status; });
            shards.settle();
        }
    }
    ~CleaningTest() override {
        for (const auto& id : {kId, other})
            if (const auto found = partitions.find(id); found.ok()) (*found)->abandon();
    }

    Partition& partition(const base::TopicPartition& id = kId) { return **partitions.find(id); }
    void append(const base::TopicPartition& id, int n, const std::string& key = "k") {
        for (int i = 0; i < n; ++i) {
            kafka::BatchBuilder builder(kafka::BatchBuilder::Options{});
            builder.add(io::wall_clock(), key, std::to_string(i));
            auto bytes = std::move(builder).build();
            partition(id).append(bytes, Acks::all, kTimeout,
                                 [](const auto& outcome) { EXPECT_TRUE(outcome.ok()); });
            shards.settle();
        }
    }
    void clean(CleaningOptions options = {}) {
        options.on = true;
        partitions.clean(options);
        shards.settle();
    }
    void pass(milliseconds by) {
        for (; by.count() > 0; by -= milliseconds(100)) {
            shards.pass(milliseconds(100));
            shards.settle();
        }
    }
    base::Offset cleaned(const base::TopicPartition& id = kId) {
        return partition(id).log().compaction().cleaned();
    }

    io::MemoryDisk disk;
    storage::MemoryStore store;
    io::FakeShards shards;
    Peers peers;
    NoRepairSources sources;
    Partitions::Settings settings;
    Partitions partitions{shards, disk, store, replication::testing::kSelf, {"/data"}};
};

TEST_F(CleaningTest, EachLogThatIsDueIsCompacted) {
    append(kId, 7);
    append(other, 5);
    const auto before = partition().log().size_bytes();
    clean();
    pass(milliseconds(14'900));
    EXPECT_EQ(cleaned(), 0) << "others have the first seconds";
    pass(milliseconds(1000));
    EXPECT_EQ(cleaned(), 6);
    EXPECT_EQ(cleaned(other), 4);
    EXPECT_LT(partition().log().size_bytes(), before);
    EXPECT_EQ(partition().log().end(), 7);
    EXPECT_EQ(partitions.cleaning().uncleanable, 0u);
}

TEST_F(CleaningTest, NoPassBeginsDuringAPause) {
    append(kId, 7);
    partitions.pause_cleaning_until(INT64_MAX);
    clean();
    pass(milliseconds(20'000));
    EXPECT_EQ(cleaned(), 0);
    partitions.pause_cleaning_until(0);
    pass(milliseconds(20'000));
    EXPECT_EQ(cleaned(), 6);
}

TEST_F(CleaningTest, RespectsTheCleanupPolicyAndTheMinLag) {
    append(kId, 7);
    settings.log.cleanup_compact = false;
    partitions.set_config(kId, settings);
    clean();
    pass(milliseconds(20'000));
    EXPECT_EQ(cleaned(), 0);
    settings.log.cleanup_compact = true;
    settings.log.cleaning.min_compaction_lag_ms = 3'600'000;
    partitions.set_config(kId, settings);
    pass(milliseconds(20'000));
    EXPECT_EQ(cleaned(), 0);
    settings.log.cleaning.min_compaction_lag_ms = 0;
    partitions.set_config(kId, settings);
    pass(milliseconds(20'000));
    EXPECT_EQ(cleaned(), 6);
}

TEST_F(CleaningTest, IsRateLimited) {
    append(kId, 7);
    clean({.bytes_per_s = 100});
    pass(milliseconds(16'000));
    EXPECT_EQ(cleaned(), 0);
    pass(milliseconds(30'000));
    EXPECT_EQ(cleaned(), 6);
}

TEST_F(CleaningTest, ANewRateAppliesToTheRunningPass) {
    append(kId, 7);
    clean({.bytes_per_s = 1});
    pass(milliseconds(20'000));
    EXPECT_EQ(cleaned(), 0);
    clean({});
    pass(milliseconds(1000));
    EXPECT_EQ(cleaned(), 6);
}

TEST_F(CleaningTest, RetentionAndCompactionTakeTurns) {
    append(kId, 7);
    clean({.bytes_per_s = 100});
    pass(milliseconds(16'000));
    settings.log.cleanup_delete = true;
    settings.log.retention_bytes = 1;
    partitions.set_config(kId, settings);
    shards.settle();
    partition().apply_retention(io::trusted_clock());
    EXPECT_EQ(partition().log().start(), 0);
    pass(milliseconds(30'000));
    EXPECT_EQ(cleaned(), 6);
    EXPECT_EQ(partition().log().start(), 6) << "retention has not waited for its next check";
}

TEST_F(CleaningTest, WaitsForASlowDisk) {
    append(kId, 7);
    partitions.log_dir(0).record_sync(LogDir::kSlowSyncMs, shards.at(0).now());
    clean();
    pass(milliseconds(30'000));
    EXPECT_EQ(cleaned(), 0);
    partitions.log_dir(0).record_sync(1, shards.at(0).now());
    pass(milliseconds(30'000));
    EXPECT_EQ(cleaned(), 6);
}

TEST_F(CleaningTest, RetentionResumesAfterAnAbandonedPass) {
    append(kId, 7);
    clean({.bytes_per_s = 100});
    pass(milliseconds(16'000));
    settings.log.cleanup_compact = false;
    settings.log.cleanup_delete = true;
    settings.log.retention_bytes = 1;
    partitions.set_config(kId, settings);
    pass(milliseconds(30'000));
    EXPECT_EQ(cleaned(), 0);
    EXPECT_EQ(partition().log().start(), 6);
}

/// DeleteRecords moves the start, and so does the leader's retention on a follower.
TEST_F(CleaningTest, APassSurvivesALogStartThatMovesIntoTheSegmentsItMerges) {
    append(kId, 13);
    settings.log.segment_bytes = 300;
    partitions.set_config(kId, settings);
    clean({.bytes_per_s = 100});
    pass(milliseconds(16'000));
    ASSERT_TRUE(partition().log().advance_start(5).ok());
    partition().maintain(io::trusted_clock());
    pass(milliseconds(40'000));
    EXPECT_EQ(cleaned(), 12);
    EXPECT_EQ(partition().log().find_record(5, 13), (storage::NextRecord{11, true}));
}

TEST_F(CleaningTest, ADamagedLogWaitsForItsRepair) {
    append(kId, 7);
    append(other, 7);
    disk.flip_bit("/data/" + kId.topic.to_string() + ".0/" + storage::segment_name(2), 70, 3);
    clean();
    pass(milliseconds(16'000));
    EXPECT_EQ(cleaned(), 0);
    EXPECT_EQ(cleaned(other), 6) << "the others go on";
    pass(milliseconds(16'000));
    EXPECT_EQ(partitions.cleaning().uncleanable, 1u);
}

/// Its last pass has failed, and its log is also marked as damaged.
TEST_F(CleaningTest, ADamagedPartitionIsCountedOnce) {
    partitions.scrub({.bytes_per_s = 0}, sources);
    append(kId, 7);
    disk.flip_bit("/data/" + kId.topic.to_string() + ".0/" + storage::segment_name(2), 70, 3);
    clean();
    for (const auto after : {milliseconds(32'000), milliseconds(60'000)}) {
        pass(after);
        EXPECT_TRUE(partition().log().repair().last_damaged());
        EXPECT_EQ(partitions.cleaning().uncleanable, 1u);
    }
}

TEST_F(CleaningTest, AReadInAGapReturnsTheNextRecord) {
    append(kId, 7);
    clean();
    pass(milliseconds(16'000));
    ASSERT_EQ(cleaned(), 6);
    for (const bool committed : {false, true}) {
        const auto read = partition().read(
            {.offset = 0, .max_bytes = 70, .at_least_one = true, .committed = committed});
        ASSERT_TRUE(read.ok());
        EXPECT_TRUE(read->records.has_record);
        EXPECT_EQ(read->records.next, 6) << "the first record that is left is at 5";
    }
    const auto copied = partition().held(0, 70);
    ASSERT_TRUE(copied.ok());
    EXPECT_EQ(copied->next, 2) << "another replica gets every offset";
}

TEST_F(CleaningTest, CopiesLeaveSpaceForTheStore) {
    append(kId, 7);
    disk.set_capacity(1 << 20);
    clean();
    pass(milliseconds(16'000));
    EXPECT_EQ(cleaned(), 0);
    disk.set_capacity(1 << 30);
    pass(milliseconds(120'000));
    EXPECT_EQ(cleaned(), 6);
}

TEST_F(CleaningTest, ATopicMayBeDeletedMeanwhile) {
    append(kId, 7);
    clean({.bytes_per_s = 100});
    pass(milliseconds(16'000));
    partitions.remove(kId, [](const base::Status& status) { EXPECT_TRUE(status.ok()) << status; });
    append(other, 7);
    pass(milliseconds(60'000));
    EXPECT_EQ(cleaned(other), 6);
    EXPECT_FALSE(disk.exists("/data/" + kId.topic.to_string() + ".0"));
}

/// Records that another replica has not compacted yet may be copied back from it.
TEST_F(CleaningTest, LeadersReportHowFarAllReplicasHaveCompacted) {
    append(kId, 7);
    clean();
    pass(milliseconds(16'000));
    EXPECT_EQ(partition().replica().compacted(), 6) << "there is no other";
    partitions.assign(kId, replication::testing::assigned(1, 1, {0, 1}, {0}));
    shards.settle();
    EXPECT_EQ(partition().replica().compacted(), -1);
    partition().receive(replica::Attach{.from = {1},
                                        .broker_epoch = replication::testing::kBrokerEpoch,
                                        .epoch = 1,
                                        .session = 1,
                                        .end = 7,
                                        .synced = 7,
                                        .last_epoch = 0,
                                        .compacted = 4});
    EXPECT_EQ(partition().replica().compacted(), 4);
    const int grown = peers.grown_count;
    partition().tick();
    EXPECT_GT(peers.grown_count, grown) << "other followers hear of it";
}

}  // namespace
}  // namespace replication

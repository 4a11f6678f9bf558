#include "replication/partition_tier.h"

#include <gmock/gmock.h>

#include "replication/disk_read.h"
#include "replication/partition_fixture.h"
#include "storage/tiering/testing.h"

namespace replication {
namespace {

class PartitionTierTest : public PartitionTest {
  protected:
    PartitionTierTest() {
        config.retention_ms = -1;
        config.retention_bytes = 0;
        reopen({.has_local_retention = true}, -1);
        partition->tier().connect(&broker.context);
        assignment.tier_config = {.enabled = true, .uploads = true};
        broker.on_commit = [this](const auto&, const base::Tier& tier, auto committed) {
            shards.at(0).post([this, tier, committed = std::move(committed)]() mutable {
                assignment.tier = base::accept_proposal(assignment.tier, tier).value_or(tier);
                partition->assign(assignment);
                committed(base::ok());
            });
        };
        partition->assign(assignment);
    }
    ~PartitionTierTest() override {
        partition->abandon();
        partition.reset();
        shards.settle();
    }

    void close_segment() {
        shards.settle();
        partition->roll();
        maintain();
    }
    void add_segment(int records) {
        append("", records);
        close_segment();
        take_done();
    }
    void maintain() {
        shards.pass(std::chrono::minutes(1));
        partition->maintain(0);
        shards.settle();
        partition->apply_retention(0);
    }
    kafka::Outcome<Partition::Read> fetch(base::Offset offset, bool committed = false) {
        DiskRead download(*partition, offset, 1000, DiskRead::Extent::headers);
        if (download.is_needed()) std::move(download).start(shards.at(0), [] {});
        shards.settle();
        return partition->read({.offset = offset, .max_bytes = 1000, .committed = committed});
    }
    void elect(base::LeaderEpoch epoch, bool unclean) {
        assignment.row = testing::led_alone(epoch).row;
        assignment.row.recovering = unclean;
        partition->assign(assignment);
        shards.settle();
    }

    io::object::MemoryStore objects;
    tiering::testing::FakeBroker broker{shards, objects};
    replica::Assignment assignment = testing::led_alone(0);
};

TEST_F(PartitionTierTest, ClientsSeeTheTierAndTheLogAsOne) {
    add_segment(3);
    add_segment(3);
    ASSERT_EQ(partition->log().start(), 6);
    EXPECT_EQ(partition->read({.offset = 4, .max_bytes = 1000})->records.bytes, 0);
    const auto read = fetch(4);
    EXPECT_EQ(read->records.next, 6);
    EXPECT_EQ(read->log_start, 0);
}

TEST_F(PartitionTierTest, NothingLeavesTheDiskWhileTheStoreIsDown) {
    objects.on_call = [](auto call) { call.respond(base::unavailable("503")); };
    add_segment(3);
    EXPECT_EQ(partition->log().start(), 0);
    const auto figures = partition->tier().figures().value_or(PartitionTier::Figures{});
    EXPECT_EQ(figures.lag_bytes, batch(3).size());
    EXPECT_TRUE(figures.writes_fail);
}

TEST_F(PartitionTierTest, UploadedSegmentsStayOnDiskWhileTheManifestIsMissing) {
    append("", 3);
    shards.settle();
    partition->roll();
    partition->maintain(0);
    shards.settle();
    ASSERT_EQ(assignment.tier.end, 3);
    const auto uploaded = std::exchange(objects.objects, {});
    elect(1, false);
    maintain();
    EXPECT_EQ(partition->log().start(), 0);
    objects.objects = uploaded;
    maintain();
    EXPECT_EQ(partition->log().start(), 3);
}

TEST_F(PartitionTierTest, ASegmentIsUploadedOnceItsTransactionsHaveEnded) {
    write(5, 0);
    close_segment();
    write(5, 1);
    close_segment();
    EXPECT_EQ(assignment.tier.end, 0);
    end("abort", 5, false);
    close_segment();
    ASSERT_EQ(partition->log().start(), 3);
    for (const base::Offset offset : {0, 1})
        EXPECT_THAT(*std::move(fetch(offset, true)->aborted).run(),
                    ::testing::ElementsAre(storage::AbortedTransaction{{5}, 0, 2}));
}

TEST_F(PartitionTierTest, DeleteRecordsMovesTheStartWithinAnObjectAndIntoTheLog) {
    add_segment(4);
    append("", 4);
    shards.settle();
    take_done();
    delete_records("in tier", 2);
    shards.settle();
    EXPECT_EQ(read_error({.offset = 1}), kafka::ErrorCode::offset_out_of_range);
    EXPECT_EQ(fetch(2)->records.next, 4);
    delete_records("in log", 6);
    shards.settle();
    EXPECT_THAT(take_done(), ::testing::ElementsAre("in tier=2", "in log=6"));
    EXPECT_EQ(partition->log().start(), 6);
    assignment.tier_config.uploads = false;
    partition->assign(assignment);
    maintain();
    EXPECT_TRUE(objects.objects.empty());
}

TEST_F(PartitionTierTest, DeletingUncommittedRecordsInTheTierIsABug) {
    append("", 4);
    EXPECT_DEATH(partition->tier().commit_start(4, [](const auto&) {}), "only committed records");
}

TEST_F(PartitionTierTest, UploadedRecordsInTheActiveSegmentCountOnce) {
    add_segment(3);
    const base::Tier uploaded = assignment.tier;
    ASSERT_TRUE(partition->log().restart_at(0).ok());
    config.retention_bytes = -1;
    partition->set_config(config, {.has_local_retention = true});
    append("", 3);
    assignment.tier_config.retention_bytes = std::ssize(batch(3));
    partition->assign(assignment);
    maintain();
    EXPECT_EQ(assignment.tier, uploaded);
}

TEST_F(PartitionTierTest, ALeaderWhoseLogEndsWithinTheTierContinuesAfterIt) {
    add_segment(3);
    assignment.tier.end = 10;
    elect(1, false);
    append("next", 1);
    shards.settle();
    EXPECT_THAT(take_done(), ::testing::ElementsAre("next=10-10"));
}

TEST_F(PartitionTierTest, AnUncleanLeaderKeepsItsLogOnlyIfItAgreesWithTheTier) {
    append("", 10);
    shards.settle();
    assignment.tier = {.version = 1, .end = 5, .last_epoch = 0, .manifest = "m"};
    elect(2, true);
    EXPECT_EQ(partition->log().end(), 10);
    assignment.tier.last_epoch = 1;
    elect(3, false);
    EXPECT_EQ(partition->log().end(), 10);
    elect(4, true);
    EXPECT_EQ(std::pair(partition->log().start(), partition->log().end()),
              std::pair(base::Offset{5}, base::Offset{5}));
}

}  // namespace
}  // namespace replication

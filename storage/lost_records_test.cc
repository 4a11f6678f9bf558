// When a log is incomplete, and how it starts over.
#include "storage/lost_records.h"

#include <gmock/gmock.h>

#include "common/io/disk_view.h"
#include "storage/journal/journal_fixture.h"
#include "storage/shared_sync.h"

namespace storage {
namespace {

class LostRecordsTest : public JournalTest {
  protected:
    /// Synced batches past the stored recovery point, then kill -9.
    void crash_with(int batches) {
        use_new_disk(1);
        open();
        append_many(batches);
        sync();
        crash();
    }
    void zero(const std::string& file, uint64_t from, uint64_t to) {
        ASSERT_TRUE(
            (*disk->open(file, io::Open::existing))->write_at(from, base::Bytes(to - from)).ok());
    }
};

TEST_F(LostRecordsTest, EveryFlippedBitThatCutsTheLogMarksItIncomplete) {
    // The second batch has others after it. The fourth is the last, and begins 2 bytes before a
    // sector boundary, where its offset has zeros.
    for (const uint64_t index : {1, 3}) {
        for (uint64_t bit = 0; bit < batch_bytes * 8; ++bit) {
            crash_with(4);
            disk->flip_bit(path(0), index * batch_bytes + bit / 8, bit % 8);
            open();
            // No checksum covers the epoch, and the last batch may have any that is not lower.
            const bool in_epoch = (bit / 8 - kafka::batch_field::leader_epoch) < 4;
            if (index == 3 && in_epoch && log->last_epoch() > 1) continue;
            ASSERT_LT(log->end(), 4) << index << " " << bit;
            ASSERT_TRUE(log->incomplete()) << index << " " << bit;
        }
    }
}

TEST_F(LostRecordsTest, ATornTailLeavesItComplete) {
    for (const auto& [from, to] : {std::pair<uint64_t, uint64_t>{batch_bytes, 512}, {512, 1024}}) {
        crash_with(10);
        zero(path(0), from, to);
        open();
        EXPECT_EQ(log->end(), static_cast<base::Offset>(from / batch_bytes));
        EXPECT_FALSE(log->incomplete());
    }
    for (uint64_t size = batch_bytes; size < 2 * batch_bytes; ++size) {
        crash_with(2);
        ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(size).ok());
        open();
        ASSERT_FALSE(log->incomplete()) << size;
    }
}

TEST_F(LostRecordsTest, BatchesInsideATornValueAreNotMistakenForRecords) {
    open();
    append_many(1);
    kafka::BatchBuilder builder;
    builder.add(
        now, "",
        std::string(base::as_text(numbered(1))) + std::string(base::as_text(numbered(2))) + "end");
    ASSERT_TRUE(append(std::move(builder).build()).ok());
    crash();
    ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(content(0).size() - 2).ok());
    open();
    EXPECT_EQ(log->end(), 1);
    EXPECT_FALSE(log->incomplete());
}

TEST_F(LostRecordsTest, TheMarkSurvivesUntilItIsCleared) {
    for (uint64_t steps = 0; steps < 10; ++steps) {
        crash_with(3);
        disk->flip_bit(path(0), batch_bytes + 100, 0);
        disk->stop_after(steps);
        try_open().IgnoreError();
        lose_power(steps);
        open();
        ASSERT_TRUE(log->incomplete()) << steps;
        ASSERT_TRUE(log->close(1).ok());
        lose_power(steps);
        open();
        ASSERT_TRUE(log->incomplete());
        log->mark_complete();
        EXPECT_FALSE(log->incomplete());
        lose_power(steps);
        open();
        EXPECT_FALSE(log->incomplete());
    }
}

TEST_F(LostRecordsTest, OnlyASyncedHighWatermarkProvesALoss) {
    for (const bool synced : {false, true}) {
        use_new_disk(1);
        start_with_a_synced_record();
        append_many(2);
        if (synced) share_sync();
        ASSERT_TRUE(log->checkpoint(3).ok());
        crash();
        ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(batch_bytes).ok());
        open();  // without the journal
        EXPECT_EQ(log->incomplete(), synced);
    }
}

TEST_F(LostRecordsTest, MissingFilesAreNoticedBeforeTheFirstCheckpoint) {
    for (const std::string& missing : {path(0), std::string("data/topic-0")}) {
        crash_with(1);
        lose_power(1);
        ASSERT_TRUE(disk->remove_all(missing).ok());
        EXPECT_TRUE(absl::IsDataLoss(try_open().status()));
        EXPECT_FALSE(disk->exists(missing));
    }
}

TEST_F(LostRecordsTest, StartingOverCanBeInterruptedAtAnyStep) {
    bool done = false;
    for (uint64_t steps = 0; !done; ++steps) {
        crash_with(3);
        disk->stop_after(steps);
        done = start_over(place(), 1).ok();
        lose_power(steps);
        if (const auto opened = try_open(); opened.ok()) {
            EXPECT_TRUE((*opened)->incomplete()) << steps;
        }
        ASSERT_TRUE(start_over(place(), 2).ok());
        open();
        EXPECT_EQ(log->end(), 0);
        EXPECT_TRUE(log->incomplete());
        if (!done) continue;
        // The second call has moved the empty log aside, in the place of the first copy.
        EXPECT_THAT(*disk->list("data"), testing::ElementsAre("topic-0", "topic-0.unreadable"));
    }
}

TEST_F(LostRecordsTest, FilesFromBeforeItStartedOverAreRefused) {
    crash_with(3);
    ASSERT_TRUE(disk->rename("data/topic-0", "data/unmounted").ok());
    ASSERT_TRUE(start_over(place(), 1).ok());
    ASSERT_TRUE(disk->remove_all("data/topic-0").ok());
    ASSERT_TRUE(disk->rename("data/unmounted", "data/topic-0").ok());
    EXPECT_TRUE(absl::IsDataLoss(try_open().status()));
}

/// A disk on which the partition's directory is a link to another file system.
struct LinkingDisk final : io::DiskView {
    using DiskView::DiskView;
    bool same_volume(const std::string&, const std::string&) override { return false; }
    base::Result<std::unique_ptr<io::Volume>> volume(const std::string&) override {
        struct Elsewhere final : io::Volume {
            base::Status sync() override { return base::ok(); }
        };
        return std::make_unique<Elsewhere>();
    }
};

TEST_F(LostRecordsTest, ALogOnAnotherFileSystemSyncsItsOwnFiles) {
    start_with_a_synced_record();
    LinkingDisk linking(*disk);
    Log::Place at = place();
    at.disk = &linking;
    at.journal = journal.get();
    log = *Log::open(at, config, now);
    append_many(1);
    const auto taken = log->take_sync();
    EXPECT_FALSE(journal->accepts(*taken));
    EXPECT_FALSE((*sync_by_volume(linking, "data"))->accepts(*taken));
    log.reset();
}

TEST_F(LostRecordsTest, AReplaySyncsSegmentsOnAnotherFileSystem) {
    for (uint64_t seed = 0; seed < 10; ++seed) {
        use_new_disk(seed);
        start_with_a_synced_record();
        append_many(3);
        share_sync();
        crash();
        LinkingDisk linking(*disk);
        Journal::Place at = journal_place();
        at.logs.disk = &linking;
        ASSERT_TRUE(Journal::remove(at, 2 * side_bytes).ok());
        lose_power(seed);
        open();
        ASSERT_EQ(log->end(), 4) << seed;
    }
}

}  // namespace
}  // namespace storage

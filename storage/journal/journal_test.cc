// A log whose syncs go to a journal.
#include "storage/journal/journal.h"

#include "common/io/disk_view.h"
#include "storage/checkpoint.h"
#include "storage/destroy.h"
#include "storage/journal/journal_fixture.h"

namespace storage {
namespace {

TEST_F(JournalTest, OneSyncOfTheJournalKeepsRecordsThroughAPowerLoss) {
    for (uint64_t seed = 0; seed < 30; ++seed) {
        use_new_disk(seed);
        start_with_a_synced_record();
        const auto before = syncs();
        append_many(3);
        share_sync();
        EXPECT_EQ(syncs(), before + 1);
        EXPECT_EQ(log->synced(), 4);
        const auto all = content(0);
        restart_after_power_loss(seed);
        ASSERT_EQ(log->end(), 4);
        EXPECT_TRUE(base::equal(content(0), all));
    }
}

TEST_F(JournalTest, AnIdleLogKeepsNoDeletedSegmentOpen) {
    config.retention_ms = 1000;
    start_with_a_synced_record();
    append_many(3);
    ASSERT_TRUE(share_sync());
    const std::weak_ptr<const io::File> file = log->read(0, 4, 1 << 20, true)->slices.at(0).file;
    const base::TimestampMs later = now + 60'000;
    ASSERT_EQ(log->apply_retention(4, later).value_or(0), 1);
    ASSERT_TRUE(journal->write_back().ok());
    ASSERT_TRUE(log->maintain(later).ok());
    EXPECT_TRUE(file.expired());
}

TEST_F(JournalTest, TruncatedRecordsAreNotReplayed) {
    for (uint64_t seed = 0; seed < 30; ++seed) {
        use_new_disk(seed);
        start_with_a_synced_record();
        append_many(5);
        share_sync();
        ASSERT_TRUE(log->truncate_to(2).ok());
        ASSERT_TRUE(log->append_replicated(numbered(2, 7, 2), 7, now).ok());
        share_sync();
        EXPECT_EQ(log->synced(), 4);
        const auto all = content(0);
        restart_after_power_loss(seed);
        ASSERT_EQ(log->end(), 4);
        EXPECT_EQ(log->last_epoch(), 7);
        EXPECT_TRUE(base::equal(content(0), all));
    }
}

TEST_F(JournalTest, ASyncInFlightDuringATruncationIsNotWritten) {
    start_with_a_synced_record();
    append_many(3);
    auto taken = log->take_sync();
    ASSERT_TRUE(taken && journal->accepts(*taken));
    ASSERT_TRUE(log->truncate_to(2).ok());
    ASSERT_TRUE(log->append_replicated(numbered(2, 7), 7, now).ok());
    const auto outcome = journal->run({&*taken, 1});
    EXPECT_TRUE(outcome.ok());
    log->synced(*taken, outcome);
    EXPECT_LT(log->synced(), 3);
    share_sync();
    EXPECT_EQ(log->synced(), 3);
    restart_after_power_loss(3);
    EXPECT_EQ(log->end(), 3);
    EXPECT_EQ(log->last_epoch(), 7);
}

TEST_F(JournalTest, ARecreatedPartitionGetsNoOldRecords) {
    start_with_a_synced_record();
    append_many(5);
    share_sync();
    log.reset();
    Log::Place at = place();
    at.journal = journal.get();
    ASSERT_TRUE(destroy_log(at).ok());
    open_log();
    ASSERT_EQ(log->end(), 0);
    ASSERT_TRUE(log->append_replicated(numbered(0, 9), 9, now).ok());
    share_sync();
    const auto all = content(0);
    restart_after_power_loss(5);
    EXPECT_EQ(log->end(), 1);
    EXPECT_TRUE(base::equal(content(0), all));
}

TEST_F(JournalTest, ForgetsAPartitionAmongHundredsWithOneSync) {
    start_with_a_synced_record();
    append_many(5);
    share_sync();
    log.reset();
    std::vector<base::TopicPartition> ids;
    for (int index = 0; index < 500; ++index) ids.push_back({{7, 7}, index});
    ids.push_back(place().id);
    const uint64_t before = syncs();
    ASSERT_TRUE(journal->forget_all(ids).ok());
    EXPECT_EQ(syncs(), before + 1);
    ASSERT_TRUE(journal->forget(place().id).ok());
    EXPECT_EQ(syncs(), before + 1) << "there is nothing left to forget";
}

TEST_F(JournalTest, AFailedJournalBlocksOnlyTheDeletionOfItsOwnPartitions) {
    start_with_a_synced_record();
    append_many(1);
    share_sync();
    log.reset();
    std::vector<Log::Place> both(2, place());
    for (auto& at : both) at.journal = journal.get();
    both[1].id.index += 1;
    both[1].directory = "data/other";
    disk->fail(io::MemoryDisk::Operation::sync, 1, 1, "journal");
    const auto outcomes = destroy_logs(both);
    EXPECT_FALSE(outcomes[0].ok());
    EXPECT_TRUE(disk->exists(both[0].directory));
    EXPECT_TRUE(outcomes[1].ok()) << outcomes[1];
}

TEST_F(JournalTest, AClosedJournalBlocksNoDeletion) {
    start_with_a_synced_record();
    append_many(1);
    share_sync();
    log.reset();
    ASSERT_TRUE(journal->close().ok());
    EXPECT_TRUE(journal->forget(place().id).ok());
}

TEST_F(JournalTest, ReusesItsSpace) {
    start_with_a_synced_record();
    for (int i = 0; i < 100; ++i) {
        append_many(1);
        share_sync();
        if (i % 3 == 0 && journal->wants_write_back()) {
            ASSERT_TRUE(journal->write_back().ok());
        }
        ASSERT_EQ(log->synced(), i + 2);
    }
    restart_after_power_loss(6);
    EXPECT_EQ(log->end(), 101);
}

TEST_F(JournalTest, TheRecoveryPointFollowsWhatWasWrittenBack) {
    start_with_a_synced_record();
    append_many(4);
    share_sync();
    const auto recovery_point = [&] {
        EXPECT_TRUE(log->checkpoint(log->synced()).ok());
        return Checkpoint::parse(**store->get(checkpoint_key(id)))->recovery.offset;
    };
    EXPECT_EQ(recovery_point(), 1);
    ASSERT_TRUE(journal->write_back().ok());
    EXPECT_EQ(recovery_point(), 5);
}

/// A partition requests a checkpoint only after a change.
TEST_F(JournalTest, TheRecoveryPointOfAQuietLogFollowsToo) {
    start_with_a_synced_record();
    append_many(4);
    share_sync();
    ASSERT_TRUE(log->checkpoint(5).ok());
    ASSERT_TRUE(journal->write_back().ok());
    ASSERT_TRUE(log->maintain(now).ok());
    const auto row = Checkpoint::parse(**store->get(checkpoint_key(id)));
    EXPECT_EQ(row->recovery.offset, 5);
    EXPECT_EQ(row->high_watermark, 5);
}

TEST_F(JournalTest, AcceptsTheFirstSyncAfterARestart) {
    start_with_a_synced_record();
    for (uint64_t seed = 0; seed < 10; ++seed) {
        restart_after_power_loss(seed);
        append_many(1);
        EXPECT_TRUE(share_sync());
        restart_after_power_loss(seed);
        EXPECT_EQ(log->end(), static_cast<base::Offset>(seed) + 2);
    }
}

TEST_F(JournalTest, AfterACleanStopAVersionWithoutAJournalHasAllRecords) {
    start_with_a_synced_record();
    append_many(4);
    share_sync();
    ASSERT_TRUE(log->close(5).ok());
    ASSERT_TRUE(journal->close().ok());
    lose_power(7);
    open();
    ASSERT_EQ(log->end(), 5);
    // The journal does not undo what that release does.
    ASSERT_TRUE(log->truncate_to(2).ok());
    start();
    EXPECT_EQ(log->end(), 2);
}

TEST_F(JournalTest, ASyncAfterCloseIsNotADiskFailure) {
    start_with_a_synced_record();
    append_many(1);
    auto taken = log->take_sync();
    ASSERT_TRUE(taken && journal->accepts(*taken));
    ASSERT_TRUE(log->close(2).ok());
    ASSERT_TRUE(journal->close().ok());
    EXPECT_TRUE(absl::IsFailedPrecondition(journal->run({&*taken, 1})));
}

TEST_F(JournalTest, RemoveReplaysTheFileFirst) {
    start_with_a_synced_record();
    append_many(4);
    share_sync();
    lose_power(8);
    ASSERT_TRUE(Journal::remove(journal_place()).ok());
    EXPECT_FALSE(disk->exists("data/journal"));
    open();
    EXPECT_EQ(log->end(), 5);
}

/// For example after a move to an older kernel, or to a file system that reports no failures.
TEST_F(JournalTest, RemoveWorksWithoutSyncfs) {
    struct NoVolumes final : io::DiskView {
        using DiskView::DiskView;
        base::Result<std::unique_ptr<io::Volume>> volume(const std::string& path) override {
            return base::precondition(path + ": has no volume");
        }
    };
    for (uint64_t seed = 0; seed < 30; ++seed) {
        use_new_disk(seed);
        start_with_a_synced_record();
        append_many(4);
        share_sync();
        crash();
        NoVolumes seen(*disk);
        Journal::Place at = journal_place();
        at.logs.disk = &seen;
        const auto removed = Journal::remove(at);
        ASSERT_TRUE(removed.ok()) << removed;
        lose_power(seed);
        EXPECT_FALSE(disk->exists("data/journal"));
        open();
        ASSERT_EQ(log->end(), 5) << seed;
    }
}

TEST_F(JournalTest, IsNotCreatedOnAFullDisk) {
    disk->set_capacity(10 * journal::block_bytes);
    const auto opened = Journal::open(journal_place(), 2 * side_bytes);
    ASSERT_TRUE(opened.ok()) << opened.status();
    EXPECT_TRUE(absl::IsResourceExhausted((*opened)->prepare()));
    EXPECT_FALSE(disk->exists("data/journal"));
}

TEST_F(JournalTest, AcceptsNothingBeforeItIsPrepared) {
    Journal::Place at = journal_place();
    base::Status allowed = base::unavailable("meta.properties can't be written");
    at.before_used = [&] { return allowed; };
    auto opened = Journal::open(at, 2 * side_bytes);
    ASSERT_TRUE(opened.ok()) << opened.status();
    journal = *std::move(opened);
    open_log();
    for (int i = 0; i < 3; ++i) {
        append_many(1);
        EXPECT_FALSE(share_sync());
    }
    EXPECT_TRUE(log->truncate_to(2).ok());
    EXPECT_TRUE(journal->would_accept(1));
    EXPECT_EQ(journal->prepare(), allowed);
    EXPECT_FALSE(disk->exists("data/journal")) << "an older version may open the directory";

    allowed = base::ok();
    ASSERT_TRUE(journal->prepare().ok());
    EXPECT_FALSE(journal->would_accept(1)) << "it takes them now";
    append_many(3);
    EXPECT_TRUE(share_sync());
    restart_after_power_loss(11);
    EXPECT_EQ(log->end(), 5);
}

TEST_F(JournalTest, PrepareCanBeRetriedAfterItsLastStepFails) {
    auto opened = Journal::open(journal_place(), 2 * side_bytes);
    ASSERT_TRUE(opened.ok()) << opened.status();
    // the first append writes the zeros
    disk->fail(io::MemoryDisk::Operation::append, 2, 1, "journal");
    EXPECT_FALSE((*opened)->prepare().ok());
    EXPECT_FALSE(disk->exists("data/journal"));
    ASSERT_TRUE((*opened)->prepare().ok());
    EXPECT_FALSE((*opened)->would_accept(1)) << "it takes them now";
    ASSERT_TRUE((*opened)->close().ok());
    EXPECT_TRUE((*opened)->remove_file().ok());
}

/// Releases that left the file at a shutdown also readmitted releases without a journal.
TEST_F(JournalTest, ALeftoverFileIsNotUsedBeforeOlderVersionsAreLockedOut) {
    start_with_a_synced_record();
    ASSERT_TRUE(log->close(1).ok());
    ASSERT_TRUE(journal->close().ok());
    crash();
    int calls = 0;
    base::Status allowed = base::ok();
    Journal::Place at = journal_place();
    at.before_used = [&] {
        ++calls;
        return allowed;
    };
    auto opened = Journal::open(at, 2 * side_bytes);
    ASSERT_TRUE(opened.ok()) << opened.status();
    EXPECT_EQ(calls, 1);
    EXPECT_FALSE((*opened)->would_accept(1)) << "it takes them now";

    allowed = base::unavailable("meta.properties can't be written");
    opened = Journal::open(at, 2 * side_bytes);
    ASSERT_TRUE(opened.ok()) << opened.status();
    EXPECT_EQ(calls, 2);
    EXPECT_TRUE((*opened)->would_accept(1));
    EXPECT_FALSE(disk->exists("data/journal"));
}

TEST_F(JournalTest, ItsFileCanBeRemovedAfterClose) {
    start_with_a_synced_record();
    append_many(2);
    share_sync();
    ASSERT_TRUE(log->close(3).ok());
    ASSERT_TRUE(journal->close().ok());
    ASSERT_TRUE(journal->remove_file().ok());
    EXPECT_TRUE(absl::IsFailedPrecondition(journal->prepare())) << "it is closed";
    lose_power(12);
    EXPECT_FALSE(disk->exists("data/journal"));
    open();
    EXPECT_EQ(log->end(), 3);
}

/// Small appends are cached in memory, and must not be mistaken for those that replace them.
TEST_F(JournalTest, HoldsTheRecordsAppendedAfterATruncation) {
    start_with_a_synced_record();
    append_many(3);
    ASSERT_TRUE(log->truncate_to(1).ok());
    const auto later = now + 1000;
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(append(batch(later)).ok());
    share_sync();
    ASSERT_TRUE(append(batch(later)).ok());
    EXPECT_TRUE(share_sync());
    restart_after_power_loss(13);
    ASSERT_EQ(log->end(), 5);
    const auto found = log->find_timestamp(later, 5);
    ASSERT_TRUE(found.ok() && *found);
    EXPECT_EQ((*found)->offset, 1);
}

/// The pauses let other syncs through, but add up to minutes for thousands of segments.
TEST_F(JournalTest, WritesBackInChunksUnlessACallerWaits) {
    struct Pieces final : io::DiskView {
        using DiskView::DiskView;
        base::Result<std::unique_ptr<io::File>> open(const std::string& path,
                                                     io::Open how) override {
            if (how == io::Open::read_only) paths.push_back(path);
            return DiskView::open(path, how);
        }
        std::vector<std::string> paths;
    };
    Pieces pieces(*disk);
    Journal::Place at = journal_place();
    at.logs.disk = &pieces;
    auto opened = open_prepared(at, 2 * side_bytes);
    ASSERT_TRUE(opened.ok()) << opened.status();
    journal = *std::move(opened);
    EXPECT_EQ(pieces.paths, std::vector<std::string>{"data/journal"}) << "its zeros";
    open_log();
    append_many(1);
    share_sync();
    const auto written = [&](auto write_back) {
        append_many(1);
        EXPECT_TRUE(share_sync());
        log.reset();  // so that a syncfs is needed
        pieces.paths.clear();
        EXPECT_TRUE(write_back().ok());
        open_log();
        append_many(1);
        share_sync();
        return pieces.paths;
    };
    EXPECT_EQ(written([&] { return journal->write_back(); }), std::vector{path(0)});
    EXPECT_TRUE(written([&] { return journal->write_back_now(); }).empty());
    log.reset();
    journal.reset();
}

TEST_F(JournalTest, WrittenBackDataIsNotSyncedAgainOnClose) {
    start_with_a_synced_record();
    for (int i = 0; i < 3; ++i) {
        append_many(1);
        share_sync();
    }
    ASSERT_TRUE(journal->write_back().ok());
    const auto before = syncs();
    ASSERT_TRUE(log->close(4).ok());
    EXPECT_EQ(syncs(), before);
    ASSERT_TRUE(journal->close().ok());
    lose_power(10);
    open();
    EXPECT_EQ(log->end(), 4);
}

TEST_F(JournalTest, LargeSyncsBypassTheJournal) {
    start_with_a_synced_record();
    append_many(200);
    auto taken = log->take_sync();
    ASSERT_TRUE(taken);
    EXPECT_FALSE(journal->accepts(*taken));
    EXPECT_TRUE(taken->run().ok());
}

TEST_F(JournalTest, WhenItIsFullSyncsGoToTheSegments) {
    start_with_a_synced_record();
    const auto journal_bytes = [this] {
        base::Bytes bytes(2 * side_bytes);
        EXPECT_TRUE((*disk->open("data/journal", io::Open::read_only))->read_at(0, bytes).ok());
        return bytes;
    };
    const auto syncs_segment = [&] {
        append_many(1);
        auto taken = log->take_sync();
        EXPECT_TRUE(taken && journal->accepts(*taken));
        const auto frames = journal_bytes();
        const uint64_t syncs_before = syncs();
        EXPECT_TRUE(journal->run({&*taken, 1}).ok());
        EXPECT_GT(syncs(), syncs_before);
        log->synced(*taken, base::ok());
        return journal_bytes() == frames;
    };
    EXPECT_FALSE(syncs_segment());
    EXPECT_FALSE(journal->is_crowded());
    for (int i = 0; i < 30; ++i) {
        append_many(1);
        share_sync();
    }
    EXPECT_TRUE(journal->is_crowded());
    EXPECT_TRUE(syncs_segment());
    ASSERT_TRUE(journal->write_back().ok());
    EXPECT_FALSE(syncs_segment()) << "there is room again";
}

/// The caller uses this to split a group.
TEST_F(JournalTest, WhenItIsFullTheGroupSizeIsOne) {
    start_with_a_synced_record();
    const auto next_group_size = [this] {
        append_many(1);
        const std::vector<Sync> three(3, *log->take_sync());
        log->synced(three[0], base::ok());
        return journal->group_size(three);
    };
    EXPECT_EQ(next_group_size(), 3u);
    for (int i = 0; i < 30; ++i) {
        append_many(1);
        share_sync();
    }
    EXPECT_EQ(next_group_size(), 1u);
    ASSERT_TRUE(journal->write_back().ok());
    EXPECT_EQ(next_group_size(), 3u);
}

TEST_F(JournalTest, ATruncationFitsWhenRecordsDoNot) {
    start_with_a_synced_record();
    for (int i = 0; i < 30; ++i) {
        append_many(1);
        share_sync();
    }
    ASSERT_TRUE(log->truncate_to(3).ok());
    append_many(1);
    share_sync();
    EXPECT_EQ(log->synced(), 4);
    restart_after_power_loss(14);
    EXPECT_EQ(log->end(), 4);
}

}  // namespace
}  // namespace storage

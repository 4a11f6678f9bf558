// Journaled logs on disks that fail, lose power or are damaged.
#include <functional>

#include "common/io/disk_view.h"
#include "storage/journal/journal_fixture.h"

namespace storage {
namespace {

class JournalDamageTest : public JournalTest {
  protected:
    /// Appends more than the journal holds, without a write-back; see
    /// JournalTest.WhenItIsFullSyncsGoToTheSegments. Returns false if the power went off.
    bool overfill_journal() {
        for (int i = 0; i < 30; ++i) {
            if (!append(batch(now + i)).ok()) return false;
            auto taken = log->take_sync();
            if (!journal->run({&*taken, 1}).ok()) return false;
            log->synced(*taken, base::ok());
        }
        return true;
    }
    /// Also checks the following start, when the journal no longer has entries for the log.
    void expect_only_the_log_to_stay_closed() {
        for (int i = 0; i < 2; ++i) {
            auto opened = open_prepared(journal_place(), 2 * side_bytes);
            ASSERT_TRUE(opened.ok()) << opened.status();
            journal = *std::move(opened);
            EXPECT_TRUE(absl::IsDataLoss(try_open_log().status()));
        }
    }
};

TEST_F(JournalDamageTest, APowerLossAtAnyStepLosesNothingAcknowledged) {
    bool whole = false;
    for (uint64_t steps = 0; !whole; ++steps) {
        use_new_disk(steps);
        start_with_a_synced_record();
        disk->stop_after(steps);
        whole = overfill_journal();
        const auto acknowledged = log->synced();
        restart_after_power_loss(steps);
        ASSERT_GE(log->end(), acknowledged) << steps;
    }
}

TEST_F(JournalDamageTest, AFailedSyncFencesTheLogAndLosesNothingAcknowledged) {
    start_with_a_synced_record();
    append_many(2);
    share_sync();
    append_many(2);
    disk->fail(io::MemoryDisk::Operation::sync, 1, 1, "journal");
    auto taken = log->take_sync();
    ASSERT_TRUE(taken);
    const auto outcome = journal->run({&*taken, 1});
    EXPECT_TRUE(absl::IsUnavailable(outcome)) << outcome;
    log->synced(*taken, outcome);
    EXPECT_FALSE(log->health().ok());
    EXPECT_EQ(log->synced(), 3);
    restart_after_power_loss(9);
    EXPECT_GE(log->end(), 3);
}

TEST_F(JournalDamageTest, ADamagedFrameOfTheOlderSideFailsTheOpen) {
    start_with_a_synced_record();
    while (!journal->wants_write_back()) {
        append_many(1);
        share_sync();
    }
    crash();
    disk->flip_bit("data/journal", side_bytes + 100, 0);
    EXPECT_TRUE(absl::IsDataLoss(Journal::open(journal_place()).status()));
}

/// Only the frames after it distinguish the damage from a torn end.
TEST_F(JournalDamageTest, ADamagedFrameWithLaterFramesFailsTheOpen) {
    start_with_a_synced_record();
    for (int i = 0; i < 3; ++i) {
        append_many(1);
        share_sync();
    }
    crash();
    for (const uint64_t frame : {0, 1}) {
        const uint64_t at = side_bytes + frame * journal::block_bytes + 100;
        disk->flip_bit("data/journal", at, 0);
        EXPECT_TRUE(absl::IsDataLoss(Journal::open(journal_place()).status())) << frame;
        disk->flip_bit("data/journal", at, 0);
    }
    start();
    EXPECT_EQ(log->end(), 4);
}

/// Then no frame is left to identify the file that the others belong to.
TEST_F(JournalDamageTest, DamagedFirstFramesOnBothSidesFailTheOpen) {
    start_with_a_synced_record();
    while (!journal->wants_write_back()) {
        append_many(1);
        share_sync();
    }
    crash();
    for (const uint64_t side : {0, 1}) disk->flip_bit("data/journal", side * side_bytes + 100, 0);
    EXPECT_TRUE(absl::IsDataLoss(Journal::open(journal_place()).status()));
}

TEST_F(JournalDamageTest, AnIncompleteFileIsRecreated) {
    const auto file = *disk->open("data/journal", io::Open::create_new);
    const base::Bytes zeros(2 * side_bytes);
    const base::View piece = zeros;
    ASSERT_TRUE(file->append({&piece, 1}).ok());
    start();
    const auto made = *io::read_file(*disk, "data/journal", 2 * side_bytes);
    EXPECT_TRUE(*journal::parse_frame(made)) << "it has none by which others are known";
}

/// Other logs are still served, and the loss is not mistaken for a torn end.
TEST_F(JournalDamageTest, ALogWhoseSegmentLostItsEndIsNotOpened) {
    start_with_a_synced_record();
    append_many(2);
    share_sync();
    crash();
    ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(10).ok());
    expect_only_the_log_to_stay_closed();
    EXPECT_EQ(content(0).size(), 10u);
}

TEST_F(JournalDamageTest, ALogWhoseSegmentIsMissingIsNotOpened) {
    start_with_a_synced_record();
    append_many(2);
    share_sync();
    crash();
    ASSERT_TRUE(disk->remove(path(0)).ok());
    expect_only_the_log_to_stay_closed();
}

/// Models a disk that has lost synced data.
TEST_F(JournalDamageTest, ALogThatEndsTooEarlyIsReportedAtEachStart) {
    start_with_a_synced_record();
    append_many(2);
    share_sync();
    crash();
    ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(0).ok());
    expect_only_the_log_to_stay_closed();
    const std::string why = base::message(try_open_log().status());
    EXPECT_NE(why.find("ends at offset 0, and acknowledged records after it are lost"),
              std::string::npos)
        << why;
}

/// A disk that runs a callback during a file's sync.
class SlowDisk final : public io::DiskView {
  public:
    SlowDisk(io::Disk& disk, std::function<void()>& during) : DiskView(disk), during_(during) {}

    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        return std::make_unique<SlowFile>(std::move(file), during_);
    }

  private:
    class SlowFile final : public io::FileView {
      public:
        SlowFile(std::unique_ptr<io::File> file, std::function<void()>& during)
            : FileView(std::move(file)), during_(during) {}

        base::Status sync() override {
            if (const auto during = std::exchange(during_, nullptr)) during();
            return FileView::sync();
        }

      private:
        std::function<void()>& during_;
    };

    std::function<void()>& during_;
};

/// A disk reports a failed write only once, and here that would be to the sync in flight.
TEST_F(JournalDamageTest, TruncationWaitsWhileAFullJournalSyncsTheSegment) {
    start_with_a_synced_record();
    std::function<void()> during;
    SlowDisk slow(*disk, during);
    log.reset();
    Log::Place at = place();
    at.disk = &slow;
    at.journal = journal.get();
    auto opened = Log::open(at, config, now);
    ASSERT_TRUE(opened.ok()) << opened.status();
    log = *std::move(opened);
    append_many(1);
    share_sync();
    ASSERT_TRUE(overfill_journal());
    append_many(1);
    const auto end = log->end();
    base::Status cut;
    during = [&] { cut = log->truncate_to(end - 1); };
    EXPECT_TRUE(share_sync());
    EXPECT_TRUE(absl::IsResourceExhausted(cut)) << cut;
    EXPECT_EQ(log->synced(), end);
    ASSERT_TRUE(journal->write_back().ok());
    EXPECT_TRUE(log->truncate_to(end - 1).ok());
    log.reset();
}

/// The next start may find the whole frame, and restore the truncated records.
TEST_F(JournalDamageTest, TruncationIsRefusedAfterAFailedJournalWrite) {
    start_with_a_synced_record();
    append_many(2);
    auto taken = log->take_sync();
    ASSERT_TRUE(taken);
    disk->fail(io::MemoryDisk::Operation::append, 1, 1, "journal");
    EXPECT_FALSE(journal->run({&*taken, 1}).ok());
    EXPECT_FALSE(log->truncate_to(1).ok()) << "the log has not heard of it yet";
    EXPECT_EQ(log->end(), 3);
}

}  // namespace
}  // namespace storage

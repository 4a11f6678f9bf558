// Records that a log has removed leave the journal too.
#include "storage/journal/journal_fixture.h"

namespace storage {
namespace {

class JournalWipeTest : public JournalTest {
  protected:
    /// Enough to have filled both sides.
    void journal_many() {
        start_with_a_synced_record();
        for (int i = 0; i < 20; ++i) {
            append_many(1);
            ASSERT_TRUE(share_sync());
            ASSERT_TRUE(journal->write_back().ok());
        }
    }
    bool journal_has_records() {
        const auto bytes = io::read_file(*disk, "data/journal", 2 * side_bytes);
        return base::as_text(*bytes).find(std::string(100, 'a')) != std::string_view::npos;
    }
};

TEST_F(JournalWipeTest, OverwritesTheRecordsOfADestroyedLog) {
    journal_many();
    log.reset();
    Log::Place at = place();
    at.journal = journal.get();
    ASSERT_TRUE(destroy_log(at).ok());
    ASSERT_TRUE(journal_has_records());
    ASSERT_TRUE(journal->wipe().ok());
    lose_power(1);
    EXPECT_FALSE(journal_has_records());
}

TEST_F(JournalWipeTest, OverwritesWhatRetentionHasRemoved) {
    config.retention_ms = 1;
    journal_many();
    ASSERT_TRUE(journal->wipe().ok());
    EXPECT_TRUE(journal_has_records()) << "nothing was removed yet";
    ASSERT_EQ(*log->apply_retention(log->end(), now + 1000), 1u);
    ASSERT_TRUE(journal->wipe().ok());
    EXPECT_FALSE(journal_has_records());
}

TEST_F(JournalWipeTest, OverwritesWhatAnEarlierProcessHasLeft) {
    journal_many();
    restart_after_power_loss(1);
    ASSERT_TRUE(journal->wipe().ok());
    EXPECT_FALSE(journal_has_records());
}

TEST_F(JournalWipeTest, APowerLossAtAnyStepLosesNothing) {
    was_used = true;
    bool finished = false;
    for (uint64_t steps = 0; !finished; ++steps) {
        use_new_disk(steps);
        journal_many();
        append_many(1);
        ASSERT_TRUE(share_sync());
        const base::Bytes acknowledged = content(0);
        journal->note_removal();
        disk->stop_after(steps);
        finished = journal->wipe().ok();
        restart_after_power_loss(steps);
        EXPECT_TRUE(content(0) == acknowledged) << steps;
        EXPECT_FALSE(log->incomplete()) << steps;
    }
}

}  // namespace
}  // namespace storage

// A journal whose frames outlive the segments they refer to.
#include "storage/cleaner/batches.h"
#include "storage/cleaner/cleanable_log.h"
#include "storage/journal/journal_fixture.h"

namespace storage {
namespace {

class CompactedJournalTest : public JournalTest {
  protected:
    CompactedJournalTest() {
        config.cleanup_compact = true;
        config.segment_bytes = static_cast<uint32_t>(3 * value("a", "1").size());
    }
    static base::Bytes value(const std::string& key, const std::string& value) {
        return cleaner::batch_of({{key, value}}, {}, now);
    }
    /// The second record goes to the journal, and the last one begins a new segment.
    void append_values() {
        start();
        ASSERT_TRUE(append(value("a", "1")).ok());
        EXPECT_FALSE(share_sync());
        ASSERT_TRUE(append(value("a", "2")).ok());
        EXPECT_TRUE(share_sync());
        ASSERT_TRUE(append(value("b", "1")).ok());
        ASSERT_TRUE(append(value("a", "3")).ok());
        EXPECT_FALSE(share_sync());
    }
    void compact() {
        const auto done = cleaner::clean(*log, log->end(), now, map);
        ASSERT_TRUE(done.ok()) << done.status();
    }

    cleaner::KeyMap map{1 << 14, {3, 4}};
};

TEST_F(CompactedJournalTest, ACompactedSegmentIsNotWrittenTo) {
    for (uint64_t seed = 0; seed < 20; ++seed) {
        use_new_disk(seed);
        append_values();
        const auto before = content(0);
        compact();
        const auto compacted = content(0);
        ASSERT_LT(compacted.size(), before.size());
        restart_after_power_loss(seed);
        EXPECT_EQ(log->end(), 4);
        EXPECT_TRUE(base::equal(content(0), compacted)) << seed;
    }
}

/// A record that is only in the journal could be lost with it, which would make the value it
/// superseded the latest again.
TEST_F(CompactedJournalTest, ARecordThatIsOnlyJournaledSupersedesNothing) {
    append_values();
    ASSERT_TRUE(append(value("b", "2")).ok());
    EXPECT_TRUE(share_sync());
    EXPECT_EQ(log->synced(), 5);
    EXPECT_EQ(log->compaction().source(5).facts.high_watermark, 4);
    ASSERT_TRUE(journal->write_back().ok());
    ASSERT_TRUE(log->maintain(now).ok());
    EXPECT_EQ(log->compaction().source(5).facts.high_watermark, 5);
}

}  // namespace
}  // namespace storage

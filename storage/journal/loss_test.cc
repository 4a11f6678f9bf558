// Journals that are missing or end in damage, and values that imitate frames.
#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "storage/journal/journal_fixture.h"

namespace storage {
namespace {

class JournalLossTest : public JournalTest {
  protected:
    JournalLossTest() { was_used = true; }

    /// The last frame, at the start of the second side, has all records but the first.
    void crash_with_journaled(int batches) {
        use_new_disk(1);
        start_with_a_synced_record();
        append_many(batches);
        share_sync();
        crash();
        ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(batch_bytes).ok());
    }
    std::unique_ptr<io::File> file() { return *disk->open("data/journal", io::Open::existing); }
    void expect_incomplete_once() {
        start();
        EXPECT_TRUE(log->incomplete());
        log->mark_complete();
        restart_after_power_loss(1);
        EXPECT_FALSE(log->incomplete());
    }
};

TEST_F(JournalLossTest, AMissingJournalMarksTheLogsIncomplete) {
    crash_with_journaled(2);
    ASSERT_TRUE(disk->remove("data/journal").ok());
    expect_incomplete_once();
}

TEST_F(JournalLossTest, AZeroedJournalMarksTheLogsIncomplete) {
    crash_with_journaled(2);
    ASSERT_TRUE(file()->write_at(0, base::Bytes(2 * side_bytes)).ok());
    expect_incomplete_once();
}

TEST_F(JournalLossTest, AShortenedJournalMarksTheLogsIncomplete) {
    crash_with_journaled(2);
    ASSERT_TRUE(file()->truncate(side_bytes).ok());
    expect_incomplete_once();
}

TEST_F(JournalLossTest, ABadLastFrameTooSmallToBeTornMarksTheLogsIncomplete) {
    crash_with_journaled(2);
    ASSERT_TRUE(file()->write_at(side_bytes + 200, base::as_bytes("garbage")).ok());
    expect_incomplete_once();
}

TEST_F(JournalLossTest, AnOlderReleaseMayHaveRemovedItAtACleanStop) {
    crash_with_journaled(2);
    ASSERT_TRUE(disk->remove("data/journal").ok());
    was_used = false;
    start();
    EXPECT_FALSE(log->incomplete());
}

TEST_F(JournalLossTest, APowerLossWhileItIsCreatedOrRemovedIsNoLoss) {
    bool done = false;
    for (uint64_t seed = 0; !done; ++seed) {
        use_new_disk(seed);
        disk->stop_after(seed / 8);
        if (const auto opened = open_prepared(journal_place(), 2 * side_bytes); opened.ok())
            done = (*opened)->close().ok() && (*opened)->remove_file().ok();
        restart_after_power_loss(seed);
        ASSERT_FALSE(log->incomplete()) << seed;
    }
}

TEST_F(JournalLossTest, AFlippedBitOfTheLastFrameIsCorrected) {
    constexpr int batches = 4;
    constexpr uint64_t header_bytes = 60 + 41;
    for (uint64_t at = 0; at < header_bytes + batches * batch_bytes;
         at += at < header_bytes ? 1 : 17) {
        crash_with_journaled(batches);
        disk->flip_bit("data/journal", side_bytes + at, at % 8);
        start();
        ASSERT_EQ(log->end(), 1 + batches) << at;
        restart_after_power_loss(at);
        ASSERT_EQ(log->end(), 1 + batches) << at;
        ASSERT_FALSE(log->incomplete()) << at;
    }
}

/// A frame that a record's value could hold: the checksum is valid, but the random ids are not.
base::Bytes imitation(const journal::Header& header, size_t byte, uint8_t value) {
    journal::FrameWriter writer;
    std::ranges::fill(writer.add({{1, 2}, 0}, 0, 0, 8), std::byte{'x'});
    const base::View written = writer.finish(header);
    base::Bytes out(written.begin(), written.end());
    out[byte] = std::byte{value};
    const auto covered = base::View(out).first(journal::peek_size(out)).subspan(4);
    base::store_be<uint32_t>(out.data(), base::crc32c(covered));
    return out;
}

TEST_F(JournalLossTest, OldValuesAfterTheLastFrameAreNotMistakenForFrames) {
    constexpr size_t format = 7, entry_kind = 60;
    constexpr uint64_t guess = 12345;
    const std::array<std::pair<size_t, uint8_t>, 3> variants{
        {{format, 1}, {format, 7}, {entry_kind, 9}}};
    for (const auto& [byte, value] : variants) {
        for (const uint64_t number : {3, 4, 1000}) {
            crash_with_journaled(2);
            const auto fake = imitation({number, 2, number - 1, guess, guess, guess}, byte, value);
            for (uint64_t at = 0; at < 2 * side_bytes; at += journal::block_bytes) {
                if (at % side_bytes == 0) continue;  // the two real frames
                ASSERT_TRUE(file()->write_at(at, fake).ok());
            }
            start();
            ASSERT_FALSE(HasFatalFailure());
            EXPECT_EQ(log->end(), 3);
            EXPECT_FALSE(log->incomplete());
        }
    }
}

}  // namespace
}  // namespace storage

// Reads of a compacted log with the empty batches dropped.
#include "storage/empty_batches.h"

#include "storage/cleaner/pass_fixture.h"

namespace storage::cleaner {
namespace {

class EmptyBatchesTest : public PassTest {
  protected:
    using Offsets = std::vector<base::Offset>;

    /// Leaves records at 0, 5, 7, 8, 10 and 11, and empty batches of each kind between them.
    void write_compacted_log(uint32_t segment_bytes) {
        config.segment_bytes = segment_bytes;
        log->set_config(config);
        append({{"a", "1"}});
        append({{"x", "1"}});
        ++epoch;
        append({{"x", "1"}});
        append({{"x", "1"}}, {.producer_id = {7}, .producer_epoch = 0, .base_sequence = 0});
        for (const char* key : {"x", "b", "x", "c", "d", "x", "x"}) append({{key, "1"}});
        ASSERT_TRUE(log->roll(now).ok());
        append({{"e", "1"}});
        clean();
        ASSERT_EQ(content(), "0:a=1 5:b=1 7:c=1 8:d=1 10:x=1 11:e=1 ");
    }
    LogRead filtered(base::Offset from, base::Offset limit) const {
        auto read = read_across_segments(*log, from, limit, 1 << 20, true).value();
        if (read.may_have_empty_batches) drop_empty_batches(read);
        return read;
    }
    static base::Bytes joined(const LogRead& read, size_t piece = 1000) {
        base::Bytes all(read.bytes);
        base::MutableView rest = all;
        for (const auto& slice : read.slices) {
            for (size_t at = 0; at < slice.size; at += piece) {
                const size_t size = std::min<size_t>(piece, slice.size - at);
                EXPECT_EQ(slice.file->read_at(slice.position + at, rest.first(size)).value(), size);
                rest = rest.subspan(size);
            }
        }
        EXPECT_TRUE(rest.empty());
        return all;
    }
    static Offsets base_offsets(const base::Bytes& bytes) {
        Offsets out;
        base::View rest = bytes;
        while (const auto batch = kafka::take_batch(rest)) {
            EXPECT_TRUE(batch->crc_ok());
            out.push_back(batch->base_offset());
        }
        EXPECT_TRUE(rest.empty());
        return out;
    }

    const Offsets with_records{0, 5, 7, 8, 10, 11};
};

TEST_F(EmptyBatchesTest, AreDroppedForEveryReadRange) {
    write_compacted_log(160);
    for (base::Offset from = 0; from < 12; ++from) {
        for (base::Offset limit = from + 1; limit <= 12; ++limit) {
            const Offsets expected(std::ranges::lower_bound(with_records, from),
                                   std::ranges::lower_bound(with_records, limit));
            EXPECT_EQ(base_offsets(joined(filtered(from, limit))), expected)
                << from << ".." << limit;
        }
    }
}

TEST_F(EmptyBatchesTest, ASegmentStaysOneSliceThatCanBeReadInAnyPieces) {
    write_compacted_log(4096);
    const auto read = filtered(0, 12);
    EXPECT_EQ(read.slices.size(), 2u);
    for (size_t piece = 1; piece < 400; ++piece)
        EXPECT_EQ(base_offsets(joined(read, piece)), with_records) << piece;
}

TEST_F(EmptyBatchesTest, AReplicaThatNeverCompactedFindsThemAfterARestart) {
    write_compacted_log(4096);
    config.cleanup_compact = false;
    auto follower = open_follower();
    ASSERT_TRUE(follower->append_replicated(bytes_from(0), epoch, now).ok());
    log = std::move(follower);
    EXPECT_EQ(base_offsets(joined(filtered(0, 12))), with_records);
    for (const char* segment : {"active", "closed"}) {
        ASSERT_TRUE(log->close(12).ok());
        log.reset();
        log = open_follower();
        EXPECT_EQ(base_offsets(joined(filtered(0, 12))), with_records) << segment;
        ASSERT_TRUE(log->roll(now).ok());
    }
}

TEST_F(EmptyBatchesTest, NewRecordsNeedNoFiltering) {
    write_compacted_log(4096);
    EXPECT_FALSE(log->read(10, 12, 1 << 20, true)->may_have_empty_batches);
    crash();
    append({{"f", "1"}});
    EXPECT_FALSE(log->read(12, 13, 1 << 20, true)->may_have_empty_batches);
}

TEST_F(EmptyBatchesTest, ALogOfRecordsWithoutKeysDoesNotEndInOne) {
    for (int i = 0; i < 3; ++i) {
        kafka::BatchBuilder builder;
        builder.add({.timestamp = now, .value = base::as_bytes("no key")});
        auto bytes = std::move(builder).build();
        ASSERT_TRUE(log->append(bytes, epoch, now).ok());
    }
    ASSERT_TRUE(log->roll(now).ok());
    clean();
    EXPECT_EQ(log->find_record(0, 3), (NextRecord{2, true}));
    append({{"a", "1"}});
    ASSERT_TRUE(log->roll(now).ok());
    clean();
    EXPECT_EQ(log->find_record(0, 4), (NextRecord{3, true}));
}

TEST_F(EmptyBatchesTest, NothingAfterDamageIsDropped) {
    write_compacted_log(4096);
    auto read = log->read(0, 11, 1 << 20, true).value();
    const uint32_t before = read.bytes;
    const uint32_t second_empty = log->read(0, 2, 1 << 20, true)->bytes;
    disk->flip_bit("data/t-0/" + segment_name(0), second_empty + kafka::batch_field::magic, 1);
    drop_empty_batches(read);
    EXPECT_EQ(read.bytes, before - kafka::batch_header_size);
}

}  // namespace
}  // namespace storage::cleaner

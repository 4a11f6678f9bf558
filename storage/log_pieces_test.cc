#include "common/kafka/records/samples.h"
#include "storage/log_fixture.h"

/// Batches whose records are spread over several buffers.
namespace storage {
namespace {

TEST_F(LogTest, WritesABatchInPiecesLikeAContiguousOne) {
    config.segment_bytes = 1 << 20;
    open();
    base::Offset end = 0;
    base::Bytes expected;
    for (const size_t size : {1, 7, 100, 1000}) {
        kafka::BatchInPieces pieces(batch(now, 3), size);
        const auto done = log->append(pieces.bytes(), 4, now);
        ASSERT_TRUE(done.ok()) << size;
        EXPECT_EQ(done->first, end);
        const auto one = numbered(end, 4, 3);
        expected.insert(expected.end(), one.begin(), one.end());
        EXPECT_EQ(log->end(), end += 3);
    }
    EXPECT_EQ(content(0), expected);
    EXPECT_EQ(log->size_bytes(), expected.size());
    crash();
    open();
    EXPECT_EQ(log->end(), end) << "recovery finds all of them whole";
}

TEST_F(LogTest, DetectsADuplicateBatchInPieces) {
    open();
    for (const bool again : {false, true}) {
        kafka::BatchInPieces pieces(from_producer(7, 0), 10);
        const auto done = log->append(pieces.bytes(), 1, now);
        ASSERT_TRUE(done.ok());
        EXPECT_EQ(done->duplicate, again);
    }
    EXPECT_EQ(log->end(), 1);
}

TEST_F(LogTest, AFullDiskLeavesNothingOfABatchInPieces) {
    open();
    append_many(1);
    const auto before = content(0);
    disk->set_capacity(log->size_bytes() + 100);
    kafka::BatchInPieces pieces(batch(), 30);
    EXPECT_EQ(log->append(pieces.bytes(), 1, now).error().code,
              kafka::ErrorCode::kafka_storage_error);
    EXPECT_EQ(content(0), before);
    EXPECT_TRUE(log->health().ok());
}

}  // namespace
}  // namespace storage

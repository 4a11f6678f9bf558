// Finding the next record in a compacted log.
#include "storage/cleaner/pass_fixture.h"

namespace storage::cleaner {
namespace {

using FindRecordTest = PassTest;

TEST_F(FindRecordTest, SkipsRemovedRecords) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    clean();
    ASSERT_EQ(content(), "5:a=5 6:a=6 ");
    for (base::Offset from = 0; from <= 5; ++from)
        EXPECT_EQ(log->find_record(from, 7), (NextRecord{5, true})) << from;
    EXPECT_EQ(log->find_record(7, 7), (NextRecord{7, false}));
    EXPECT_EQ(log->find_record(0, 5), (NextRecord{4, false})) << "the last batch below the limit";
    EXPECT_EQ(log->find_record(0, 3), (NextRecord{0, false})) << "the next one reaches past it";
}

TEST_F(FindRecordTest, IgnoresRecordsBelowTheOffset) {
    append({{"a", "1"}, {"b", "1"}, {"c", "1"}});
    append({{"b", "2"}});
    append({{"c", "2"}});
    for (const char* value : {"1", "2"}) append({{"x", value}});
    clean();
    ASSERT_EQ(content(), "0:a=1 3:b=2 4:c=2 5:x=1 6:x=2 ");
    EXPECT_TRUE(log->read(0, 7, 1000, true)->has_record);
    EXPECT_FALSE(log->read(1, 7, 1000, true)->has_record);
    EXPECT_EQ(log->find_record(0, 7), (NextRecord{0, true}));
    EXPECT_EQ(log->find_record(1, 7), (NextRecord{3, true}));
    EXPECT_EQ(log->find_record(1, 3), (NextRecord{1, false}));
}

/// The header does not show that the last of the three records remains.
TEST_F(FindRecordTest, RecordsOfACompressedBatchAreFound) {
    append({{"a", "1"}, {"b", "1"}, {"c", "1"}}, {.compression = {kafka::Codec::lz4}});
    append({{"a", "2"}});
    append({{"b", "2"}});
    for (const char* value : {"1", "2", "3"}) append({{"x", value}});
    clean();
    EXPECT_FALSE(log->read(1, 8, 1000, true)->has_record);
    for (const base::Offset from : {0, 1, 2})
        EXPECT_EQ(log->find_record(from, 8), (NextRecord{from, true}));
}

/// The last batch of each producer leaves its header.
TEST_F(FindRecordTest, SkipsAnyNumberOfEmptyBatches) {
    constexpr int producers = 3000;
    config.segment_bytes = 1 << 20;
    log->set_config(config);
    for (int i = 0; i < producers; ++i)
        append({{"a", "1"}}, {.producer_id = {i}, .producer_epoch = 0, .base_sequence = 0});
    append({{"large", std::string(5000, 'x')}, {"a", "2"}});
    config.segment_bytes = 160;
    log->set_config(config);
    append({{"b", "1"}});
    clean();
    EXPECT_GT(log->size_bytes(), producers * kafka::batch_header_size);
    EXPECT_EQ(log->find_record(0, log->end()), (NextRecord{producers, true}));
}

TEST_F(FindRecordTest, TimestampLookupsFindRemainingRecords) {
    for (int i = 0; i < 7; ++i) {
        auto bytes = batch_of({{i < 5 ? "a" : "b", std::to_string(i)}}, {}, 1000 * (i + 1));
        ASSERT_TRUE(log->append(bytes, epoch, now).ok());
    }
    clean();
    ASSERT_EQ(content(), "4:a=4 5:b=5 6:b=6 ");
    for (int restarts = 0; restarts < 2; ++restarts) {
        EXPECT_EQ(log->find_timestamp(0, 7).value()->offset, 4);
        EXPECT_EQ(log->find_timestamp(5001, 7).value()->offset, 5);
        EXPECT_FALSE(log->find_timestamp(7001, 7).value());
        EXPECT_EQ(log->max_timestamp(7).value()->offset, 6);
        crash();
    }
}

/// A read at that offset reports the damage, with the right offset.
TEST_F(FindRecordTest, StopsAtDamageAfterRemovedRecords) {
    for (int i = 0; i < 7; ++i) append({{"a", std::to_string(i)}});
    clean();
    disk->flip_bit("data/t-0/" + segment_name(2), kafka::batch_field::magic, 1);
    EXPECT_EQ(log->find_record(0, 7), (NextRecord{2, false}));
    EXPECT_TRUE(absl::IsDataLoss(log->read(2, 7, 1000, true).status()));
    const auto segment = log->repair().closed_segment(2, 7);
    ASSERT_TRUE(segment && log->repair().mark_damaged(*segment));
    EXPECT_EQ(log->find_record(0, 7), (NextRecord{2, false}));
}

}  // namespace
}  // namespace storage::cleaner

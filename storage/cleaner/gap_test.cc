#include "storage/cleaner/gap.h"

#include <gtest/gtest.h>

#include "storage/cleaner/batches.h"

namespace storage::cleaner {
namespace {

TEST(GapTest, IsOneBatchPerEpoch) {
    Gap gap;
    const auto first = batch_of({{"a", "1"}, {"b", "1"}}, {.base_offset = 5, .leader_epoch = 1});
    const auto second = batch_of({{"a", "1"}}, {.base_offset = 7, .leader_epoch = 1});
    const auto third = batch_of({{"a", "1"}}, {.base_offset = 8, .leader_epoch = 2});
    gap.add(kafka::BatchView(first));
    ASSERT_TRUE(gap.can_extend(kafka::BatchView(second)));
    gap.add(kafka::BatchView(second));
    EXPECT_FALSE(gap.can_extend(kafka::BatchView(third)));
    const auto bytes = gap.bytes();
    const kafka::BatchView batch(bytes);
    EXPECT_TRUE(batch.crc_ok());
    EXPECT_EQ(batch.base_offset(), 5);
    EXPECT_EQ(batch.next_offset(), 8);
    EXPECT_EQ(batch.leader_epoch(), 1);
    EXPECT_EQ(batch.count(), 0);
    EXPECT_FALSE(batch.has_producer());
    EXPECT_FALSE(gap.is_unchanged());
    gap = Gap();
    gap.add(batch);
    EXPECT_TRUE(gap.is_unchanged());
    EXPECT_EQ(gap.bytes(), bytes);
}

TEST(GapTest, IsTrimmedToTheRequestedRange) {
    Gap gap;
    const auto removed = batch_of({{"a", "1"}, {"b", "1"}, {"c", "1"}, {"d", "1"}},
                                  {.base_offset = 10, .leader_epoch = 3});
    gap.add(kafka::BatchView(removed));
    const auto bytes = gap.bytes();
    const kafka::BatchView batch(bytes);
    const auto part = part_of_gap(batch, 11, 13);
    ASSERT_TRUE(part);
    EXPECT_EQ(kafka::BatchView(*part).base_offset(), 11);
    EXPECT_EQ(kafka::BatchView(*part).next_offset(), 13);
    EXPECT_EQ(kafka::BatchView(*part).leader_epoch(), 3);
    EXPECT_TRUE(kafka::BatchView(*part).crc_ok());
    EXPECT_FALSE(part_of_gap(batch, 10, 14)) << "all of it is wanted";
    EXPECT_FALSE(part_of_gap(batch, 14, 20)) << "none of it is";
    EXPECT_FALSE(part_of_gap(kafka::BatchView(removed), 11, 13)) << "it has records";
}

}  // namespace
}  // namespace storage::cleaner

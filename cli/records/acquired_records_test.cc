#include "cli/records/acquired_records.h"

#include <gtest/gtest.h>

#include <string>

#include "common/kafka/records/builder.h"

namespace cli {
namespace {

class AcquiredRecordsTest : public testing::Test {
  protected:
    using Batches = std::vector<kafka::AcknowledgementBatch>;

    void append(const kafka::BatchBuilder::Options& options, int count) {
        kafka::BatchBuilder builder(options);
        for (int i = 0; i < count; ++i) builder.add(0, "", std::to_string(options.base_offset + i));
        const base::Bytes batch = std::move(builder).build();
        bytes_.insert(bytes_.end(), batch.begin(), batch.end());
    }
    /// Accepts the first `accepted` records, and releases the others.
    base::Result<Batches> handle(std::vector<kafka::ShareFetchResponse::AcquiredRecords> acquired,
                                 size_t accepted = 100) {
        kafka::ShareFetchResponse::PartitionData fetched;
        fetched.records = kafka::Records(bytes_);
        fetched.acquired_records = std::move(acquired);
        return handle_acquired_records("t", fetched, [&](const RecordView& record) {
            seen_.push_back(record_text(record, "%s/%d"));
            return seen_.size() <= accepted ? Acknowledgement::accept : Acknowledgement::release;
        });
    }

    base::Bytes bytes_;
    std::vector<std::string> seen_;
};

TEST_F(AcquiredRecordsTest, SkipsTheRecordsOfOtherMembers) {
    append({.compression = {.codec = kafka::Codec::zstd}, .base_offset = 10}, 8);
    const auto batches = handle({{11, 12, 1}, {15, 16, 3}}, 3);
    ASSERT_TRUE(batches.ok());
    EXPECT_EQ(seen_, (std::vector<std::string>{"11/1", "12/1", "15/3", "16/3"}));
    EXPECT_EQ(*batches, (Batches{{11, 12, {1}}, {15, 15, {1}}, {16, 16, {2}}}));
}

TEST_F(AcquiredRecordsTest, MarkersAndCompactedOffsetsAreGaps) {
    append({.base_offset = 2}, 2);
    append({.base_offset = 4, .control = true}, 1);
    append({.base_offset = 7}, 1);
    auto batches = handle({{0, 8, 1}, {20, 21, 1}});
    ASSERT_TRUE(batches.ok());
    EXPECT_EQ(
        *batches,
        (Batches{{0, 1, {0}}, {2, 3, {1}}, {4, 6, {0}}, {7, 7, {1}}, {8, 8, {0}}, {20, 21, {0}}}));
    release_instead(*batches);
    EXPECT_EQ((*batches)[0], (kafka::AcknowledgementBatch{0, 1, {0}}));
    EXPECT_EQ((*batches)[1], (kafka::AcknowledgementBatch{2, 3, {2}}));
}

TEST_F(AcquiredRecordsTest, ACorruptBatchIsNotAcknowledged) {
    append({}, 2);
    bytes_.back() ^= std::byte{1};
    EXPECT_TRUE(absl::IsDataLoss(handle({{0, 1, 1}}).status()));
    EXPECT_TRUE(seen_.empty());
}

}  // namespace
}  // namespace cli

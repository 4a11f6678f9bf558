#include "services/coordination/replay_buffer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/markers.h"

namespace coordination {
namespace {

using ::testing::ElementsAre;

/// Lists the added records in order: "key=value", "key" for a tombstone, or "marker".
class RecordingBuffer final : public ReplayBuffer {
  public:
    base::Status add(const kafka::BatchView&, const kafka::Record& record) override {
        auto text = std::string(base::as_text(*record.key));
        if (record.value) text += "=" + std::string(base::as_text(*record.value));
        if (text == "bad") return base::invalid("a key of no kind");
        all.push_back(text);
        return base::ok();
    }
    base::Status add_control(const kafka::BatchView&) override {
        all.emplace_back("marker");
        return base::ok();
    }
    bool replay(size_t) override { return false; }

    std::vector<std::string> all;
};

class ReplayBufferTest : public testing::Test {
  protected:
    /// Writes the batch as a separate slice.
    void write(base::Bytes batch) {
        kafka::BatchEditor(batch).set_base_offset(range.next);
        std::shared_ptr<io::File> file =
            disk.open("/log-" + std::to_string(range.next), io::Open::create).value();
        const base::View bytes = batch;
        ASSERT_TRUE(file->append({&bytes, 1}).ok());
        range.slices.push_back({file, 0, static_cast<uint32_t>(batch.size())});
        range.next += 10;
    }
    using Records = std::vector<std::pair<std::string, std::optional<std::string>>>;
    static base::Bytes batch(const Records& records,
                             const kafka::BatchBuilder::Options& options = {}) {
        kafka::BatchBuilder builder(options);
        for (const auto& [key, value] : records)
            builder.add({.timestamp = 1,
                         .key = base::as_bytes(key),
                         .value = value ? std::optional(base::as_bytes(*value)) : std::nullopt});
        return std::move(builder).build();
    }

    io::MemoryDisk disk;
    storage::LogRead range;
    RecordingBuffer buffer;
};

const kafka::BatchBuilder::Options in_transaction{
    .producer_id = {1}, .producer_epoch = 0, .base_sequence = 0, .transactional = true};

TEST_F(ReplayBufferTest, KeepsTheLastRecordOfEachKey) {
    write(batch({{"a", "1"}, {"b", "1"}, {"a", "2"}}));
    write(batch({{"c", "1"}, {"a", "3"}, {"b", std::nullopt}}));
    const auto extent = read(range, buffer);
    ASSERT_TRUE(extent.ok()) << extent.status();
    EXPECT_THAT(buffer.all, ElementsAre("c=1", "a=3", "b"));
}

TEST_F(ReplayBufferTest, TransactionalRecordsNeitherReplaceNorAreReplaced) {
    write(batch({{"a", "1"}}));
    write(batch({{"a", "2"}}, in_transaction));
    write(kafka::build_marker({.producer = {1}, .producer_epoch = 0, .committed = false}, 1));
    write(batch({{"b", "1"}}));
    write(batch({{"a", "3"}}, in_transaction));
    ASSERT_TRUE(read(range, buffer).ok());
    EXPECT_THAT(buffer.all, ElementsAre("a=1", "a=2", "marker", "b=1", "a=3"));
}

TEST_F(ReplayBufferTest, CompressedBatchesAreKeptWhole) {
    write(batch({{"a", "1"}}));
    write(batch({{"a", "2"}, {"a", "3"}}, {.compression = {kafka::Codec::lz4}}));
    write(batch({{"a", "4"}}));
    ASSERT_TRUE(read(range, buffer).ok());
    EXPECT_THAT(buffer.all, ElementsAre("a=2", "a=3", "a=4"));
}

TEST_F(ReplayBufferTest, ARejectedRecordFailsTheRead) {
    write(batch({{"a", "1"}, {"bad", std::nullopt}, {"b", "1"}}));
    const auto extent = read(range, buffer);
    EXPECT_TRUE(absl::IsDataLoss(extent.status()));
    EXPECT_THAT(base::message(extent.status()), ::testing::HasSubstr("offset 1: a key of no kind"));
}

}  // namespace
}  // namespace coordination

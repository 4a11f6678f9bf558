#include <gtest/gtest.h>

#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "replication/streams/chunks.h"
#include "replication/streams/outbox.h"

namespace replication::streams {
namespace {

const base::TopicPartition kFirst{{1, 1}, 0};
const base::TopicPartition kSecond{{1, 1}, 1};

TEST(OutboxTest, OnlyTheNewestOfEachPartitionLeaves) {
    Outbox box;
    box.put(kFirst, replica::Acknowledgement{.held = 1});
    box.put(kFirst, replica::Acknowledgement{.held = 2});
    box.put(kSecond, replica::Acknowledgement{.held = 1});
    box.put(kSecond, replica::Attach{.epoch = 3, .session = 1});
    box.put(kSecond, replica::Attach{.epoch = 3, .session = 2});
    EXPECT_EQ(box.asks_in(kSecond), 3);
    EXPECT_EQ(box.asks_in(kFirst), std::nullopt);
    const auto message = box.take(10);
    ASSERT_EQ(message.acknowledgements.size(), 1u);
    EXPECT_EQ(message.acknowledgements[0].second.held, 2);
    ASSERT_EQ(message.attaches.size(), 1u);
    EXPECT_EQ(message.attaches[0].second.session, 2u);
    EXPECT_TRUE(box.empty());
}

TEST(OutboxTest, AMessageHasABound) {
    Outbox box;
    for (int i = 0; i < 10; ++i) box.put({{1, 1}, i}, replica::Acknowledgement{});
    EXPECT_EQ(box.take(4).acknowledgements.size(), 4u);
    EXPECT_EQ(box.size(), 6u);
    box.put(kFirst, replica::Attach{});
    EXPECT_EQ(box.take_attaches().size(), 1u);
    EXPECT_TRUE(box.empty()) << "acknowledgements belong to one stream";
}

base::Bytes batch(base::Offset base_offset, size_t bytes) {
    kafka::BatchBuilder::Options options;
    options.base_offset = base_offset;
    kafka::BatchBuilder builder(options);
    builder.add(1000, "k", std::string(bytes, 'v'));
    return std::move(builder).build();
}

Chunk chunk(base::Offset from, int count, size_t bytes = 100) {
    base::Bytes all;
    for (int i = 0; i < count; ++i) {
        const auto one = batch(from + i, bytes);
        all.insert(all.end(), one.begin(), one.end());
    }
    return {1, from, from + count, base::Slice(std::move(all))};
}

TEST(ChunksTest, WhatWasReadIsFoundFromEveryBatchOn) {
    Chunks chunks(1 << 20);
    chunks.keep(kFirst, chunk(10, 5));
    EXPECT_FALSE(chunks.find(kSecond, 1, 10));
    EXPECT_FALSE(chunks.find(kFirst, 2, 10)) << "of another epoch";
    EXPECT_FALSE(chunks.find(kFirst, 1, 9));
    EXPECT_FALSE(chunks.find(kFirst, 1, 15));
    const auto whole = chunks.find(kFirst, 1, 10);
    ASSERT_TRUE(whole);
    for (base::Offset from = 11; from < 15; ++from) {
        const auto rest = chunks.find(kFirst, 1, from);
        ASSERT_TRUE(rest);
        EXPECT_EQ(rest->from, from);
        EXPECT_EQ(rest->next, 15);
        EXPECT_EQ(rest->bytes.size(), whole->bytes.size() / 5 * static_cast<size_t>(15 - from));
        auto view = rest->bytes.bytes();
        EXPECT_EQ(kafka::take_batch(view)->base_offset(), from);
    }
    chunks.drop(kFirst);
    EXPECT_FALSE(chunks.find(kFirst, 1, 10));
    EXPECT_EQ(chunks.bytes(), 0u);
}

TEST(ChunksTest, TheOldestGoesWhereTheBoundIs) {
    const auto size = chunk(0, 1, 1000).bytes.size();
    Chunks chunks(3 * size);
    for (int i = 0; i < 5; ++i) chunks.keep({{1, 1}, i}, chunk(0, 1, 1000));
    EXPECT_EQ(chunks.bytes(), 3 * size);
    EXPECT_FALSE(chunks.find({{1, 1}, 1}, 1, 0));
    EXPECT_TRUE(chunks.find({{1, 1}, 4}, 1, 0));
    for (int i = 0; i < 100; ++i) chunks.keep(kFirst, chunk(i, 2, 1000));
    EXPECT_LE(chunks.bytes(), 3 * size);
    EXPECT_TRUE(chunks.find(kFirst, 1, 99));
    chunks.keep(kSecond, chunk(0, 4, 1000));
    EXPECT_FALSE(chunks.find(kSecond, 1, 0)) << "larger than all";
}

TEST(ChunksTest, WhatIsKeptAgainIsNotTheOldest) {
    const auto size = chunk(0, 1, 1000).bytes.size();
    Chunks chunks(2 * size);
    chunks.keep(kFirst, chunk(0, 1, 1000));
    chunks.drop(kFirst);
    chunks.keep(kSecond, chunk(0, 1, 1000));
    chunks.keep(kFirst, chunk(0, 1, 1000));
    chunks.keep({{1, 1}, 2}, chunk(0, 1, 1000));
    EXPECT_FALSE(chunks.find(kSecond, 1, 0));
    EXPECT_TRUE(chunks.find(kFirst, 1, 0));
}

/// As a leader does that has appended it.
void hand_over(Chunks& chunks, base::Offset offset, bool wanted, size_t bytes = 100,
               base::LeaderEpoch epoch = 1) {
    auto appended = batch(offset, bytes);
    kafka::BatchEditor(appended).set_leader_epoch(epoch);
    chunks.add(kFirst, appended, wanted);
}

TEST(ChunksTest, SmallBatchesFollowEachOther) {
    Chunks chunks(1 << 20);
    hand_over(chunks, 9, false);
    EXPECT_FALSE(chunks.find(kFirst, 1, 9)) << "nobody wants it";
    hand_over(chunks, 10, true);
    const auto first = chunks.find(kFirst, 1, 10);
    ASSERT_TRUE(first);
    const auto bytes = first->bytes.bytes();
    const base::Bytes as_it_was(bytes.begin(), bytes.end());
    for (base::Offset offset = 11; offset < 15; ++offset) hand_over(chunks, offset, false);
    EXPECT_TRUE(base::equal(bytes, as_it_was)) << "it may be on its way";
    const auto all = chunks.find(kFirst, 1, 10);
    ASSERT_TRUE(all);
    EXPECT_EQ(all->next, 15);
    EXPECT_TRUE(verify(all->bytes.bytes()).ok());
    EXPECT_EQ(all->bytes.size(), 5 * as_it_was.size());
    EXPECT_TRUE(chunks.find(kFirst, 1, 14));
    hand_over(chunks, 15, false, 100, 2);
    hand_over(chunks, 16, false);
    hand_over(chunks, 15, true, kSmallBytes);
    EXPECT_EQ(chunks.find(kFirst, 1, 10)->next, 15) << "of another epoch, not the next, too large";
    hand_over(chunks, 16, true);
    EXPECT_FALSE(chunks.find(kFirst, 1, 10));
    EXPECT_TRUE(chunks.find(kFirst, 1, 16));
}

TEST(ChunksTest, WhatWasReadGrowsAsWellWhileItIsSmall) {
    Chunks chunks(1 << 20);
    chunks.keep(kFirst, chunk(0, 1));
    for (base::Offset offset = 1; offset < 100; ++offset) hand_over(chunks, offset, false, 1000);
    const auto grown = chunks.find(kFirst, 1, 0);
    ASSERT_TRUE(grown);
    EXPECT_GE(grown->bytes.size(), kSmallBytes);
    EXPECT_LT(grown->bytes.size(), 2 * kSmallBytes);
    EXPECT_TRUE(verify(grown->bytes.bytes()).ok());
    EXPECT_LE(chunks.bytes(), 2 * kSmallBytes);
    chunks.drop(kFirst);
    EXPECT_EQ(chunks.bytes(), 0u);
}

TEST(ChunksTest, ABatchInPiecesIsPutTogether) {
    Chunks chunks(1 << 20);
    auto whole = batch(0, 100);
    const auto all = base::MutableView(whole);
    const std::vector<base::View> records{
        all.subspan(kafka::batch_header_size, 10), {}, all.subspan(kafka::batch_header_size + 10)};
    chunks.add(kFirst, kafka::BatchBytes(all.first(kafka::batch_header_size), records), true);
    const auto found = chunks.find(kFirst, -1, 0);
    ASSERT_TRUE(found);
    EXPECT_TRUE(base::equal(found->bytes.bytes(), whole));
}

TEST(ChunksTest, AFileThatIsShorterThanItsIndexSaysIsDamage) {
    io::MemoryDisk disk;
    ASSERT_TRUE(disk.make_directories("/d").ok());
    auto opened = disk.open("/d/f", io::Open::create_new);
    ASSERT_TRUE(opened.ok());
    std::shared_ptr<io::File> file = *std::move(opened);
    const std::vector<base::View> pieces{base::as_bytes("0123456789")};
    ASSERT_TRUE(file->append(pieces).ok());
    storage::LogRead read;
    read.slices = {{file, 2, 3}, {file, 7, 3}};
    read.bytes = 6;
    const auto loaded = load(read);
    ASSERT_TRUE(loaded.ok());
    EXPECT_EQ(base::as_text(loaded->bytes()), "234789");
    read.slices[1].size = 4;
    read.bytes = 7;
    EXPECT_EQ(load(read).status().code(), absl::StatusCode::kDataLoss);
}

}  // namespace
}  // namespace replication::streams

#include "storage/aborted.h"

#include <gtest/gtest.h>

#include "storage/checkpoint.h"
#include "storage/store/memory_store.h"

namespace storage {
namespace {

const base::TopicPartition partition{{1, 2}, 0};

/// Transaction number `i`: records at offset 10 i, the marker at 10 i + 5.
AbortedTransaction short_transaction(int64_t i) { return {{7 + i % 3}, 10 * i, 10 * i + 5}; }

class AbortedIndexTest : public testing::Test {
  protected:
    void add(int64_t from, int64_t to) {
        for (int64_t i = from; i < to; ++i) index.add(short_transaction(i));
    }
    void store_all(base::Offset open_from) {
        WriteBatch batch;
        index.store(batch, partition, open_from);
        ASSERT_TRUE(store.write(batch, Store::Durability::buffered).ok());
    }
    void restart() {
        index = AbortedIndex(index.rows(), index.stored_to());
        ASSERT_TRUE(index.find_oldest(store, partition).ok());
    }
    void remove_below(base::Offset offset) {
        WriteBatch batch;
        ASSERT_TRUE(index.remove_below(offset, batch, store, partition).ok());
        ASSERT_TRUE(store.write(batch, Store::Durability::buffered).ok());
    }
    size_t stored_rows() const {
        size_t count = 0;
        EXPECT_TRUE(store
                        .scan(row_prefix(partition),
                              [&](std::string_view, std::string_view) { return ++count > 0; })
                        .ok());
        return count;
    }
    std::vector<AbortedTransaction> search(base::Offset from, base::Offset to) const {
        auto found = index.search(from, to, store, partition).run();
        EXPECT_TRUE(found.ok()) << found.status();
        return found.ok() ? *std::move(found) : std::vector<AbortedTransaction>{};
    }
    /// Expects [from, to) to overlap the transactions numbered [first, end).
    void expect(base::Offset from, base::Offset to, int64_t first, int64_t end) const {
        std::vector<AbortedTransaction> expected;
        for (int64_t i = first; i < end; ++i) expected.push_back(short_transaction(i));
        EXPECT_EQ(search(from, to), expected) << from << " to " << to;
    }

    MemoryStore store;
    AbortedIndex index;
};

TEST_F(AbortedIndexTest, FindsWhatOverlaps) {
    add(0, 10);
    for (const bool stored : {false, true}) {
        if (stored) store_all(100);
        expect(0, 100, 0, 10);
        expect(25, 31, 2, 4);
        expect(26, 30, 0, 0);
        expect(26, 31, 3, 4);
        expect(96, 100, 0, 0);
    }
}

TEST_F(AbortedIndexTest, NeedsTheStoreForOldOffsetsOnly) {
    EXPECT_FALSE(index.search(0, 100, store, partition).blocks());
    add(0, 10);
    EXPECT_FALSE(index.search(0, 100, store, partition).blocks());
    store_all(100);
    add(10, 12);
    EXPECT_TRUE(index.search(95, 120, store, partition).blocks());
    EXPECT_FALSE(index.search(96, 120, store, partition).blocks());
    expect(95, 120, 9, 12);
}

TEST_F(AbortedIndexTest, KeepsManyInRowsOfBoundedSize) {
    constexpr int64_t count = 5000;
    add(0, count);
    store_all(10 * count);
    EXPECT_EQ(stored_rows(), 5u);
    restart();
    expect(0, 10 * count, 0, count);
    for (int64_t i = 0; i < count; i += 97) expect(10 * i, 10 * i + 1, i, i + 1);
}

/// The long transaction's marker follows those of many that began after it.
TEST_F(AbortedIndexTest, FindsATransactionThatEndedMuchLater) {
    const AbortedTransaction hanging{{99}, 3, 30'001};
    add(1, 1500);
    store_all(hanging.first);
    add(1500, 3000);
    index.add(hanging);
    store_all(30'002);
    const auto found = search(16, 21);
    EXPECT_EQ(found, (std::vector<AbortedTransaction>{hanging, short_transaction(2)}));
    EXPECT_EQ(search(0, 3), std::vector<AbortedTransaction>{});
}

TEST_F(AbortedIndexTest, RetentionRemovesRowsBelowTheLogStart) {
    add(0, 5000);
    store_all(50'000);
    auto before = index.search(5, 50'000, store, partition);
    remove_below(25'000);
    EXPECT_EQ(stored_rows(), 3u);
    EXPECT_EQ(std::move(before).run().status().code(), absl::StatusCode::kFailedPrecondition)
        << "never silently fewer";
    expect(25'000, 50'000, 2500, 5000);
    restart();
    expect(25'000, 50'000, 2500, 5000);
    remove_below(60'000);
    EXPECT_EQ(stored_rows(), 0u);
    restart();
    add(6000, 6002);
    store_all(60'020);
    restart();
    expect(60'000, 60'020, 6000, 6002);
}

/// A truncation restores a snapshot, which invalidates the rows stored after it.
TEST_F(AbortedIndexTest, RowsPastTheSnapshotAreOverwritten) {
    add(0, 10);
    store_all(100);
    const AbortedIndex snapshot(index.rows(), index.stored_to());
    add(10, 2000);
    store_all(20'000);
    index = snapshot;
    ASSERT_TRUE(index.find_oldest(store, partition).ok());
    expect(0, 20'000, 0, 10);
    add(15, 17);
    store_all(170);
    EXPECT_EQ(search(100, 20'000), (std::vector{short_transaction(15), short_transaction(16)}));
}

TEST_F(AbortedIndexTest, IsEmptyAfterRemoveAll) {
    add(0, 3000);
    store_all(30'000);
    add(3000, 3001);
    WriteBatch batch;
    index.remove_all(batch, partition);
    ASSERT_TRUE(store.write(batch, Store::Durability::buffered).ok());
    EXPECT_EQ(stored_rows(), 0u);
    expect(0, 40'000, 0, 0);
    restart();
    add(1, 2);
    store_all(20);
    expect(0, 40'000, 1, 2);
}

/// The example of docs/storage-format.md.
TEST(AbortedRow, IsStoredAsDocumented) {
    using namespace std::string_view_literals;
    const std::vector<AbortedTransaction> two{{{4000}, 10, 12}, {{4000}, 13, 15}};
    const std::string text = AbortedRow::serialize(16, two);
    EXPECT_EQ(text.substr(0, text.size() - 4),
              "\x01\0\0\0\0\0\0\0\x10\xc0\x3e\x18\x03\x00\x06\x03"sv);
    const auto back = AbortedRow::parse(text);
    ASSERT_TRUE(back.ok()) << back.status();
    EXPECT_EQ(back->later_from, 16);
    EXPECT_EQ(back->transactions, two);
}

TEST(AbortedRow, EveryFlippedBitAndTruncationIsDetected) {
    const std::string text =
        AbortedRow::serialize(50, std::vector{short_transaction(1), short_transaction(4)});
    for (size_t i = 0; i < text.size(); ++i) {
        EXPECT_FALSE(AbortedRow::parse(text.substr(0, i)).ok()) << i;
        std::string bad = text;
        bad[i] = static_cast<char>(bad[i] ^ 4);
        EXPECT_FALSE(AbortedRow::parse(bad).ok()) << i;
    }
}

TEST(AbortedRow, InvalidContentWithAValidChecksumIsRejected) {
    const auto stored = [](std::vector<AbortedTransaction> transactions) {
        return AbortedRow::parse(AbortedRow::serialize(0, transactions)).ok();
    };
    EXPECT_TRUE(stored({{{1}, 3, 4}}));
    EXPECT_FALSE(stored({})) << "no row without any";
    EXPECT_FALSE(stored({{{1}, 4, 4}})) << "a marker without records";
    EXPECT_FALSE(stored({{{1}, -1, 4}}));
    EXPECT_FALSE(stored({{{-1}, 3, 4}}));
    EXPECT_FALSE(stored({{{1}, 3, 9}, {{1}, 5, 8}})) << "markers that fall";
}

}  // namespace
}  // namespace storage

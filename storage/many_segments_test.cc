// The memory, the descriptors and the start of a log do not grow with what it stores.
#include "absl/strings/escaping.h"
#include "common/io/heap_fixture.h"
#include "storage/checkpoint.h"
#include "storage/log_fixture.h"
#include "storage/open_files_fixture.h"
#include "storage/scan.h"
#include "storage/segment_summaries.h"

namespace storage {
namespace {

class ManySegmentsTest : public LogTest {
  protected:
    using Operation = io::MemoryDisk::Operation;
    static constexpr size_t max_closable = 8;

    ~ManySegmentsTest() override { log.reset(); }

    size_t open_files() const { return OpenFiles::of_process().count() - others_; }
    void add_segments(int count) {
        for (int i = 0; i < count; ++i) {
            append_many(4);
            sync();
        }
        ASSERT_TRUE(log->checkpoint(log->end()).ok());
    }
    /// The offset of the batch that a read from `offset` begins with.
    base::Offset first_read_at(base::Offset offset) {
        const auto read = log->read(offset, log->end(), 1, true);
        if (!read.ok()) return -1;
        const FileSlice& slice = read->slices.front();
        const auto bytes = read_batch(*slice.file, slice.position, slice.size);
        return bytes.ok() ? kafka::BatchView(*bytes).base_offset() : -1;
    }
    void expect_every_record() {
        for (base::Offset offset = log->start(); offset < log->end(); ++offset)
            ASSERT_EQ(first_read_at(offset), offset);
    }
    void become_idle() {
        for (int round = 0; round < 2; ++round) ASSERT_TRUE(log->maintain(now).ok());
    }
    /// Measures the log's memory by destroying it, which leaves out the disk and the store.
    size_t heap_of_log() {
        const size_t before = io::allocated_bytes();
        log.reset();
        return before - io::allocated_bytes();
    }
    uint64_t opens_of_a_start() {
        crash();
        open();
        return disk->count(Operation::open);
    }

  private:
    const ScopedOpenFiles limits_{{.max_closable = max_closable}};
    const size_t others_ = OpenFiles::of_process().count();
};

TEST_F(ManySegmentsTest, OnlyTheFilesThatWereUsedLastAreOpen) {
    open();
    add_segments(100);
    EXPECT_LE(open_files(), max_closable);
    expect_every_record();
    EXPECT_LE(open_files(), max_closable);
    crash();
    open();
    expect_every_record();
    EXPECT_LE(open_files(), max_closable);
}

TEST_F(ManySegmentsTest, IdleFilesAreClosedForOneThatFindsNoDescriptor) {
    open();
    add_segments(100);
    expect_every_record();
    const size_t before = open_files();
    disk->take_descriptors();
    EXPECT_EQ(first_read_at(0), -1);
    EXPECT_LT(open_files(), before);
}

TEST_F(ManySegmentsTest, OneReadOpensFewFiles) {
    open();
    add_segments(100);
    const auto read = log->read(0, log->end(), 1 << 20, true);
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(read->slices.size(), 4U);
    EXPECT_EQ(read->next, 4 * 4);
}

TEST_F(ManySegmentsTest, RetentionMovesTheStartAtOnceAndRemovesTheFilesInSteps) {
    config.retention_bytes = 1;
    config.file_delete_delay_ms = 0;
    open();
    add_segments(600);
    const auto segment_files = [this] {
        return std::ranges::count_if(*disk->list("data/topic-0"), [](const std::string& name) {
            return name.find(segment_suffix) != std::string::npos;
        });
    };
    EXPECT_EQ(*log->apply_retention(log->end(), now), 512U);
    EXPECT_EQ(log->start(), 599 * 4);
    EXPECT_EQ(*log->remove_deleted(log->end(), now), 87U);
    ASSERT_TRUE(log->maintain(now).ok());
    EXPECT_EQ(segment_files(), 88);
    ASSERT_TRUE(log->maintain(now).ok());
    EXPECT_EQ(segment_files(), 1);
    expect_every_record();
}

TEST_F(ManySegmentsTest, ARestartBetweenTheStepsOfRetentionKeepsTheNewStart) {
    config.retention_bytes = 1;
    open();
    add_segments(600);
    ASSERT_TRUE(log->apply_retention(log->end(), now).ok());
    lose_power(1);
    open();
    EXPECT_EQ(log->start(), 599 * 4);
    expect_every_record();
}

TEST_F(ManySegmentsTest, SegmentsThatNobodyReadsAreClosed) {
    open();
    add_segments(3);
    expect_every_record();
    become_idle();
    EXPECT_EQ(open_files(), 1u);
    expect_every_record();
}

TEST_F(ManySegmentsTest, AnIdleSegmentTakesAtMostTwentyBytes) {
    constexpr int segments = 2000;
    constexpr size_t max_bytes = size_t{20} * segments;
    open();
    add_segments(segments);
    expect_every_record();
    become_idle();
    EXPECT_LE(heap_of_log(), max_bytes);

    open();
    EXPECT_EQ(log->size_bytes(), batch_bytes * 4 * segments);
    EXPECT_EQ(*log->apply_retention(log->end(), now), 0u);
    EXPECT_EQ(log->max_timestamp(log->end())->value().timestamp, now + 3);
    EXPECT_FALSE(log->find_timestamp(now + 4, log->end())->has_value());
    config.cleanup_compact = true;
    log->set_config(config);
    EXPECT_TRUE(log->compaction().find_dirty(log->end(), now + 4).due);
    ASSERT_TRUE(log->checkpoint(log->end()).ok());
    EXPECT_LE(heap_of_log(), max_bytes) << "a pass over the whole log unpacks no segments";
}

TEST_F(ManySegmentsTest, RollsPackTheSegmentsBehindThem) {
    open();
    add_segments(500);
    EXPECT_LE(heap_of_log(), 20'000u);
}

TEST_F(ManySegmentsTest, AScrubPacksTheSegmentsBehindIt) {
    open();
    add_segments(500);
    become_idle();
    const auto held = log->repair().closed_segment(0, log->end());
    for (auto last = held; last;) last = log->repair().closed_segment(last->end, log->end());
    EXPECT_TRUE(log->repair().mark_damaged(*held));
    EXPECT_LE(heap_of_log(), 20'000u);
}

TEST_F(ManySegmentsTest, APackedSegmentTakesAppendsAfterATruncation) {
    open();
    add_segments(70);
    become_idle();
    EXPECT_FALSE(log->read(0, 8, 1 << 20, true)->may_have_empty_batches);
    ASSERT_TRUE(log->truncate_to(130).ok());
    add_segments(3);
    become_idle();
    EXPECT_EQ(log->size_bytes(), 142 * batch_bytes);
    expect_every_record();
}

TEST_F(ManySegmentsTest, AnIdleSegmentStaysDamaged) {
    open();
    add_segments(5);
    become_idle();
    ASSERT_TRUE(log->repair().mark_damaged(*log->repair().closed_segment(4, log->end())));
    become_idle();
    EXPECT_EQ(log->repair().last_damaged()->base, 4);
    EXPECT_TRUE(absl::IsDataLoss(log->read(4, log->end(), 1000, true).status()));
}

TEST_F(ManySegmentsTest, ASegmentStaysOpenUntilItIsSynced) {
    open();
    append_many(4 * 30);
    EXPECT_GE(open_files(), 30u);
    sync();
    EXPECT_LE(open_files(), max_closable);
    lose_power(1);
    open();
    EXPECT_EQ(log->end(), 4 * 30);
}

TEST_F(ManySegmentsTest, RollsWaitForASyncWhileDescriptorsAreScarce) {
    const ScopedOpenFiles few(
        {.max_closable = 0, .scarce_from = OpenFiles::of_process().count() + 5});
    open();
    append_many(4 * 30);
    EXPECT_EQ(open_files(), 5u);
    const size_t before = files().size();
    sync();
    append_many(1);
    EXPECT_GT(files().size(), before);
    expect_every_record();
}

TEST_F(ManySegmentsTest, AReaderNeverGetsTheFileThatHasTakenTheNameOfItsOwn) {
    const ScopedOpenFiles none({.max_closable = 0});
    open();
    add_segments(2);
    const auto read = log->read(0, 4, 1000, true);
    ASSERT_TRUE(read.ok());
    ASSERT_TRUE(log->restart_at(0).ok());
    add_segments(1);
    const FileSlice& slice = read->slices.front();
    EXPECT_TRUE(absl::IsFailedPrecondition(read_batch(*slice.file, 0, batch_bytes).status()));
}

TEST_F(ManySegmentsTest, AClosedSegmentThatIsMissingIsDamage) {
    open();
    add_segments(30);
    ASSERT_TRUE(disk->remove(path(0)).ok());
    EXPECT_TRUE(absl::IsDataLoss(log->read(0, log->end(), 1000, true).status()));
}

TEST_F(ManySegmentsTest, AStartOpensOnlyTheSegmentsThatAreNew) {
    open();
    add_segments(20);
    ASSERT_TRUE(log->maintain(now).ok());
    const uint64_t opens = opens_of_a_start();
    add_segments(180);
    ASSERT_TRUE(log->maintain(now).ok());
    EXPECT_EQ(opens_of_a_start(), opens);
    EXPECT_EQ(log->size_bytes(), 800 * batch_bytes);
    expect_every_record();
    EXPECT_EQ((*log->find_timestamp(now + 3, log->end()))->offset, 3);
}

TEST_F(ManySegmentsTest, AStartStillFindsASegmentThatWasCutShort) {
    open();
    add_segments(20);
    ASSERT_TRUE(log->close(log->end()).ok());
    ASSERT_TRUE((*disk->open(path(8), io::Open::existing))->truncate(batch_bytes + 7).ok());
    opens_of_a_start();
    EXPECT_EQ(log->recovery().damaged_segments, 1u);
}

TEST_F(ManySegmentsTest, RecordsOfTheSameSizeAfterATruncationHaveTheirOwnTimestamps) {
    open();
    add_segments(20);
    ASSERT_TRUE(log->maintain(now).ok());
    ASSERT_TRUE(log->truncate_to(1).ok());
    for (int i = 1; i < 80; ++i) ASSERT_TRUE(append(batch(now + 1000 + i)).ok());
    sync();
    ASSERT_TRUE(log->checkpoint(log->end()).ok());
    opens_of_a_start();
    EXPECT_EQ((*log->find_timestamp(now + 1005, log->end()))->offset, 5);
}

TEST_F(ManySegmentsTest, ADamagedRowOfSummariesIsIgnored) {
    open();
    add_segments(20);
    ASSERT_TRUE(log->close(log->end()).ok());
    WriteBatch garbage;
    garbage.put(summaries_key(id), "no summaries");
    ASSERT_TRUE(store->write(garbage, Store::Durability::synced).ok());
    opens_of_a_start();
    expect_every_record();
}

TEST(SegmentSummaries, AStoredRowIsRead) {
    const auto row = SegmentSummaries::parse(
        absl::HexStringToBytes("010000000000000000000000000000000300000000000001cb00000000000003e8"
                               "00000000000003ea00000000000003eb000000011928a927"));
    const auto* entry = row.find(0);
    ASSERT_NE(entry, nullptr);
    const SegmentSummary& s = *entry;
    EXPECT_EQ(std::tuple(s.end, s.bytes, s.first_timestamp, s.newest, s.written_at),
              std::tuple(3, 459u, 1000, 1002, 1003));
    EXPECT_EQ(entry->index_entries, 1u);
    EXPECT_EQ(row.find(3), nullptr);
}

/// Every batch has an index entry.
class LongSegmentTest : public ManySegmentsTest {
  protected:
    static constexpr int batches = 5 * SparseIndex::max_entries_in_memory;

    LongSegmentTest() {
        config.segment_bytes = 1 << 30;
        open();
        append_many(batches);
    }
    uint64_t filed_entries() {
        return *disk->file_size("data/topic-0/" + index_name(0)) / SparseIndex::entry_bytes;
    }
};

TEST_F(LongSegmentTest, ItsOlderIndexEntriesAreInTheFile) {
    EXPECT_GE(filed_entries(), batches - SparseIndex::max_entries_in_memory);
    expect_every_record();
    for (const int offset : {0, 700, batches - 1})
        EXPECT_EQ((*log->find_timestamp(now + offset, log->end()))->offset, offset);
}

TEST_F(LongSegmentTest, AfterACrashOnlyItsEndIsIndexedAgain) {
    sync();
    ASSERT_TRUE(log->close(log->end()).ok());
    opens_of_a_start();
    append_many(600);
    sync();
    ASSERT_TRUE(log->checkpoint(log->end()).ok());
    opens_of_a_start();
    const uint64_t before = disk->count(Operation::read);
    EXPECT_EQ(first_read_at(batches), batches);
    EXPECT_LT(disk->count(Operation::read) - before,
              batches * batch_bytes / Scan::header_piece / 2);
    expect_every_record();
}

TEST_F(LongSegmentTest, AnyPowerLossLeavesAnIndexThatIsTrue) {
    const auto written = std::exchange(disk, nullptr);
    const auto rows = std::exchange(store, nullptr);
    log.reset();
    for (uint64_t seed = 1; seed <= 8; ++seed) {
        log.reset();
        disk = written->after_power_loss(seed);
        store = rows->after_process_crash();
        open();
        const base::Offset first = log->end();
        while (log->end() < batches) ASSERT_TRUE(append(batch(now + 10'000 + log->end())).ok());
        sync();
        ASSERT_TRUE(log->checkpoint(log->end()).ok());
        lose_power(seed);
        open();
        if (first < batches) {
            EXPECT_EQ((*log->find_timestamp(now + 10'000, log->end()))->offset, first) << seed;
        }
        EXPECT_EQ(first_read_at(batches / 2), batches / 2) << seed;
    }
    log.reset();
}

TEST_F(LongSegmentTest, ATruncationBelowTheFiledEntriesDropsThem) {
    ASSERT_TRUE(log->truncate_to(100).ok());
    for (int i = 0; i < batches / 2; ++i) ASSERT_TRUE(append(batch(now + 10'000 + i, 2)).ok());
    EXPECT_EQ(first_read_at(99), 99);
    EXPECT_EQ(first_read_at(1001), 1000);
    EXPECT_EQ((*log->find_timestamp(now + 200, log->end()))->offset, 100);
}

}  // namespace
}  // namespace storage

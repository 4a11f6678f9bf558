#include "storage/read_ahead.h"

#include <gtest/gtest.h>

#include "common/io/cold_disk.h"
#include "storage/log_fixture.h"

namespace storage {
namespace {

class ReadAheadTest : public LogTest {
  protected:
    static constexpr base::Offset kBatches = 3000;

    ReadAheadTest() {
        config.segment_bytes = 200'000;
        config.index_interval_bytes = 4096;
        open_cold();
        append_many(kBatches);
        sync();
    }
    ~ReadAheadTest() override { log.reset(); }

    void open_cold() {
        Log::Place at = place();
        at.disk = &cold;
        auto opened = Log::open(at, config, now);
        ASSERT_TRUE(opened.ok()) << opened.status();
        log = *std::move(opened);
    }
    void restart() {
        ASSERT_TRUE(log->close(log->end()).ok());
        log.reset();
        open_cold();
    }
    /// Runs the plan for a read, and returns how many misses the read then has.
    int misses_after_plan(base::Offset from, uint32_t max_bytes, ReadAhead::Extent extent) {
        cold.evict();
        ReadAhead ahead(extent);
        log->plan_read(from, max_bytes, ahead);
        EXPECT_EQ(cold.misses(), 0) << "planning does not wait for the disk";
        ahead.run();
        const int before = cold.misses();
        const auto read = log->read(from, log->end(), max_bytes, true);
        EXPECT_TRUE(read.ok()) << read.status();
        for (const FileSlice& slice : read->slices)
            EXPECT_TRUE(extent == ReadAhead::Extent::headers ||
                        slice.file->is_cached(slice.position, slice.size));
        return cold.misses() - before;
    }

    io::ColdDisk cold{*disk};
};

TEST_F(ReadAheadTest, CachedRecordsNeedNone) {
    ASSERT_TRUE(log->read(5, log->end(), 1 << 20, true).ok());  // which opens the packed segments
    ReadAhead ahead(ReadAhead::Extent::records);
    log->plan_read(5, 1 << 20, ahead);
    EXPECT_TRUE(ahead.empty());
}

TEST_F(ReadAheadTest, CoversEveryPageThatAReadTouches) {
    for (const auto extent : {ReadAhead::Extent::headers, ReadAhead::Extent::records})
        for (const uint32_t max_bytes : {1U, 10'000U, 70'000U, 300'000U})
            for (base::Offset from = 0; from < kBatches; from += 37)
                EXPECT_EQ(misses_after_plan(from, max_bytes, extent), 0)
                    << max_bytes << " bytes from " << from;
}

TEST_F(ReadAheadTest, CoversAnIndexThatIsInAFileOrMustBeRebuilt) {
    restart();
    EXPECT_EQ(misses_after_plan(500, 50'000, ReadAhead::Extent::headers), 0);
    EXPECT_EQ(misses_after_plan(kBatches - 1, 50'000, ReadAhead::Extent::headers), 0);
}

TEST_F(ReadAheadTest, OutlivesItsLogAndIgnoresOffsetsOutsideOfIt) {
    restart();
    ASSERT_TRUE(log->read(0, 1, 1, true).ok());  // which opens the segment
    cold.evict();
    ReadAhead ahead(ReadAhead::Extent::records);
    for (const base::Offset outside : {base::Offset{-1}, kBatches})
        log->plan_read(outside, 1, ahead);
    EXPECT_TRUE(ahead.empty());
    log->plan_read(0, 1, ahead);
    log.reset();
    ahead.run();
    EXPECT_TRUE((*cold.open(path(0), io::Open::read_only))->is_cached(0, batch_bytes));
}

}  // namespace
}  // namespace storage

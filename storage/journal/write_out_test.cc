#include "storage/journal/write_out.h"

#include <gmock/gmock.h>

#include <utility>

#include "common/io/disk_view.h"
#include "storage/journal/journal_fixture.h"

namespace storage {
namespace {

using WrittenRanges = std::vector<std::pair<uint64_t, uint64_t>>;

/// Records the position and size of each File::write_back().
class WriteOutDisk final : public io::DiskView {
  public:
    using DiskView::DiskView;
    base::Result<std::unique_ptr<io::File>> open(const std::string& path, io::Open how) override {
        ASSIGN_OR_RETURN(auto file, DiskView::open(path, how));
        return std::make_unique<File>(std::move(file), written_);
    }
    WrittenRanges take() { return std::exchange(written_, {}); }

  private:
    class File final : public io::FileView {
      public:
        File(std::unique_ptr<io::File> file, WrittenRanges& written)
            : FileView(std::move(file)), written_(written) {}
        base::Status write_back(uint64_t from, uint64_t bytes) override {
            written_.emplace_back(from, bytes);
            return base::ok();
        }

      private:
        WrittenRanges& written_;
    };

    WrittenRanges written_;
};

constexpr uint64_t kWriteOutChunk = journal::WriteOut::chunk_bytes;

TEST(WriteOut, WritesFullChunksEarlyAndEveryByteOnce) {
    io::MemoryDisk memory;
    WriteOutDisk disk(memory);
    ASSERT_TRUE(disk.open("a", io::Open::create).ok());
    journal::WriteOut pending;
    pending.add("a", 0, kWriteOutChunk - 1);
    EXPECT_FALSE(pending.has_chunks());
    pending.add("a", kWriteOutChunk - 1, kWriteOutChunk + 5000);
    pending.add("a", kWriteOutChunk + 5000, kWriteOutChunk + 6000);
    EXPECT_TRUE(pending.has_chunks());
    pending.take_chunks().run_without_pauses(disk);
    EXPECT_EQ(disk.take(), (WrittenRanges{{0, kWriteOutChunk}}));
    EXPECT_FALSE(pending.has_chunks());
    pending.run(disk, [] { return false; });
    EXPECT_EQ(disk.take(), (WrittenRanges{{kWriteOutChunk, 6000}}));
}

TEST_F(JournalTest, WriteBehindLeavesLessThanAChunkAndReleasesNothing) {
    WriteOutDisk watched(*disk);
    Journal::Place at = journal_place();
    at.logs.disk = &watched;
    auto opened = open_prepared(at, 16 * kWriteOutChunk);
    ASSERT_TRUE(opened.ok()) << opened.status();
    journal = *std::move(opened);
    open_log();
    watched.take();  // the journal's zeros
    const uint64_t written_back = journal->written_back();
    for (int i = 0; i < 60; ++i) {
        append_many(100);
        share_sync();
        if (journal->wants_write_behind()) journal->write_behind();
    }
    const auto written = watched.take();
    ASSERT_FALSE(written.empty());
    EXPECT_LT(log->size_bytes() - written.back().first - written.back().second, kWriteOutChunk);
    EXPECT_EQ(journal->written_back(), written_back) << "only a sync makes them durable";
    log.reset();
    journal.reset();
}

}  // namespace
}  // namespace storage

#include "common/io/uring_writer.h"

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <functional>

#include "common/io/posix_disk.h"
#include "common/io/run_on.h"

namespace io {
namespace {

class UringWriterTest : public testing::Test {
  protected:
    static constexpr uint64_t block = AsyncWriter::block_bytes;

    void SetUp() override {
        file_ = *disk_->open(path_, Open::create);
        ASSERT_TRUE(file_->write_at(0, base::Bytes(2 * AsyncWriter::max_bytes)).ok());
        ASSERT_TRUE(file_->sync().ok());
        auto opened = file_->async_writer();
        const std::string why = base::message(opened.status());
        if (why.starts_with("io_uring_setup") || why.find("O_DIRECT") != std::string::npos)
            GTEST_SKIP() << "this system does not allow it: " << why;
        ASSERT_TRUE(opened.ok()) << why;
        writer_ = *std::move(opened);
    }
    void TearDown() override { EXPECT_TRUE(disk_->remove(path_).ok()); }

    /// Returns once the event loop has reported the end. `meanwhile` runs on the shard before.
    void write(
        size_t shard, uint64_t position, const base::Bytes& bytes,
        const std::function<void()>& meanwhile = [] {}) {
        wait_for([&](auto done) {
            run_on(shards_->at(shard), [&] {
                writer_->start(shards_->at(shard), position, bytes, std::move(done));
                meanwhile();
            });
        });
    }
    base::Bytes read(uint64_t position, uint64_t size) const {
        base::Bytes out(size);
        EXPECT_EQ(*file_->read_at(position, out), size);
        return out;
    }

    const std::string path_ =
        std::filesystem::temp_directory_path() / ("moldau.uring." + std::to_string(::getpid()));
    const std::unique_ptr<Disk> disk_ = posix_disk();
    const std::unique_ptr<Shards> shards_ = Shards::start(2, 0);
    std::unique_ptr<File> file_;
    std::unique_ptr<AsyncWriter> writer_;
};

TEST_F(UringWriterTest, ShardsTakeTurnsWithOrdinaryWritesAndReads) {
    for (uint8_t round = 1; round <= 20; ++round) {
        const base::Bytes bytes(round % 3 == 0 ? AsyncWriter::max_bytes : block, std::byte{round});
        write(round % 2, block, bytes);
        EXPECT_TRUE(writer_->is_done());
        EXPECT_EQ(writer_->wait(), base::ok());
        EXPECT_EQ(read(block, bytes.size()), bytes);
        EXPECT_TRUE(file_->write_at(block, base::Bytes(block)).ok());
    }
    EXPECT_EQ(read(0, block), base::Bytes(block));
}

TEST_F(UringWriterTest, TheEndIsReportedAlthoughTheShardHasWaitedForIt) {
    const base::Bytes bytes(block, std::byte{7});
    write(0, 0, bytes, [&] { EXPECT_EQ(writer_->wait(), base::ok()); });
    EXPECT_EQ(read(0, block), bytes);
}

/// As when one shard truncates a log while the other waits for the journal's lock.
TEST_F(UringWriterTest, AnotherThreadCanWaitWhileTheShardIsBlocked) {
    write(0, 0, base::Bytes(block),
          [&] { EXPECT_EQ(run_on(shards_->at(1), [&] { return writer_->wait(); }), base::ok()); });
}

TEST_F(UringWriterTest, AFailedWriteIsRepeatedAndReported) {
    constexpr uint64_t unaligned = 1;
    write(0, unaligned, base::Bytes(block));
    EXPECT_FALSE(writer_->is_done()) << "repeating it blocks";
    EXPECT_EQ(base::message(writer_->wait()), path_ + ": write: Invalid argument");
    write(0, 0, base::Bytes(block));
    EXPECT_EQ(writer_->wait(), base::ok());
}

/// Has seccomp take the action on the system call, for this thread and its children.
void filter_call(uint32_t system_call, uint32_t action) {
    std::array<sock_filter, 4> rules{{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                                      {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, system_call},
                                      {BPF_RET | BPF_K, 0, 0, action},
                                      {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
    const sock_fprog filter{rules.size(), rules.data()};
    ASSERT_EQ(::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
    ASSERT_EQ(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter), 0);
}

TEST_F(UringWriterTest, ATransientErrorOfASubmissionAffectsOnlyThatWrite) {
    const base::Bytes first(block, std::byte{1}), second(block, std::byte{2});
    for (const uint32_t error : {EINTR, EAGAIN}) {
        run_on(shards_->at(0), [&] { filter_call(SYS_io_uring_enter, SECCOMP_RET_ERRNO | error); });
        write(0, 0, first);
        EXPECT_FALSE(writer_->is_done()) << "repeating it blocks";
        EXPECT_EQ(writer_->wait(), base::ok());
        ASSERT_TRUE(writer_->is_usable());
        write(1, block, second);
        EXPECT_TRUE(writer_->is_done());
        EXPECT_EQ(writer_->wait(), base::ok());
        EXPECT_EQ(read(0, block), first) << "the rejected request was submitted later";
        EXPECT_EQ(read(block, block), second);
    }
}

TEST_F(UringWriterTest, ALastingErrorOfASubmissionEndsTheWriter) {
    run_on(shards_->at(0), [] { filter_call(SYS_io_uring_enter, SECCOMP_RET_ERRNO | EPERM); });
    const base::Bytes bytes(block, std::byte{1});
    write(0, 0, bytes);
    EXPECT_EQ(writer_->wait(), base::ok());
    EXPECT_EQ(read(0, block), bytes);
    EXPECT_FALSE(writer_->is_usable());
}

TEST_F(UringWriterTest, ASeccompFilterThatKillsIsDetected) {
    const auto open_under_filter = [&](size_t shard, uint32_t fatal_call) {
        return run_on(shards_->at(shard), [&] {
            filter_call(fatal_call, SECCOMP_RET_KILL_PROCESS);
            return base::message(file_->async_writer().status());
        });
    };
    EXPECT_EQ(open_under_filter(0, SYS_reboot), "") << "another filter changes nothing";
    EXPECT_EQ(open_under_filter(0, SYS_io_uring_enter),
              "io_uring_setup: forbidden by a seccomp filter");
    EXPECT_EQ(open_under_filter(1, SYS_io_uring_setup),
              "io_uring_setup: forbidden by a seccomp filter");
}

TEST_F(UringWriterTest, TheNextUserOfTheFileSeesTheWriter) {
    const auto reopened = *disk_->open(path_, Open::existing);
    EXPECT_TRUE(reopened->has_async_writer());
    writer_.reset();
    EXPECT_FALSE(reopened->has_async_writer());
    EXPECT_TRUE(reopened->async_writer().ok());
}

TEST(UringErrors, NoErrorOfTheBlockLayerIsRepeated) {
    for (const int error : {EIO, ENODATA, EREMOTEIO, ETIMEDOUT, ENOLINK, EILSEQ, ENOSPC, EROFS})
        EXPECT_TRUE(is_disk_error(error)) << error;
    EXPECT_FALSE(is_disk_error(ECANCELED));
}

}  // namespace
}  // namespace io

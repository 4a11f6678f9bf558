// These tests remove files through the real Disk, as logs remove their segments.
#include "common/io/removed_files.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "common/io/posix_disk.h"

namespace io {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

class RemovedFilesTest : public testing::Test {
  protected:
    static constexpr uint64_t large = 512 << 20;  // takes more than 6 s
    static constexpr uint64_t medium = 20 << 20;  // takes 300 ms

    RemovedFilesTest() { fs::create_directories(root_ / "partition"); }
    ~RemovedFilesTest() override { fs::remove_all(root_); }

    std::string at(const std::string& name) const { return root_ / "partition" / name; }
    /// Creates a sparse file that begins with "begin" and ends with "end".
    std::unique_ptr<File> make(const std::string& name, uint64_t size) {
        auto file = disk_->open(at(name), Open::create_new);
        EXPECT_TRUE(file.ok()) << file.status();
        EXPECT_TRUE((*file)->write_at(0, base::as_bytes("begin")).ok());
        EXPECT_TRUE((*file)->truncate(size - 3).ok());
        EXPECT_TRUE((*file)->write_at(size - 3, base::as_bytes("end")).ok());
        return *std::move(file);
    }
    /// The remaining size of the removed files that this process has open.
    uint64_t removed_bytes() const {
        uint64_t bytes = 0;
        for (const auto& entry : fs::directory_iterator("/proc/self/fd")) {
            std::error_code closed;
            const std::string path = fs::read_symlink(entry.path(), closed);
            struct stat info {};
            if (path.starts_with(root_.string()) && ::stat(entry.path().c_str(), &info) == 0 &&
                info.st_nlink == 0)
                bytes += static_cast<uint64_t>(info.st_size);
        }
        return bytes;
    }
    static std::string text(const File& file, uint64_t position, size_t size) {
        std::string out(size, '\0');
        const auto read = file.read_at(position, std::as_writable_bytes(std::span(out)));
        EXPECT_TRUE(read.ok()) << read.status();
        return out;
    }
    /// Waits for the condition; returns false after ten seconds.
    static bool eventually(const std::function<bool()>& state) {
        for (int i = 0; i < 10'000 && !state(); ++i) std::this_thread::sleep_for(milliseconds(1));
        return state();
    }
    /// Removes another file and waits until it is freed. Files removed earlier are freed first.
    void free_another() {
        const uint64_t before = removed_bytes();
        make("another", medium);
        EXPECT_TRUE(disk_->remove(at("another")).ok());
        EXPECT_TRUE(eventually([&] { return removed_bytes() <= before; }));
    }

    const fs::path root_ =
        fs::canonical(fs::temp_directory_path()) / ("moldau.removed." + std::to_string(::getpid()));
    std::unique_ptr<Disk> disk_ = posix_disk();
};

TEST_F(RemovedFilesTest, HoweverAFileIsRemovedItsSpaceIsFreedInSteps) {
    const std::vector<std::pair<std::string, std::function<void()>>> ways = {
        {"closed before",
         [&] {
             make("a", large);
             EXPECT_TRUE(disk_->remove(at("a")).ok());
         }},
        {"closed afterwards",
         [&] {
             const auto file = make("b", large);
             EXPECT_TRUE(disk_->remove(at("b")).ok());
         }},
        {"replaced",
         [&] {
             const auto file = make("c", large);
             make("d", medium);
             EXPECT_TRUE(disk_->rename(at("d"), at("c")).ok());
         }},
        {"with its directory",
         [&] {
             make("e", large);
             EXPECT_TRUE(disk_->remove_all(root_ / "partition").ok());
         }},
    };
    for (const auto& [name, remove] : ways) {
        disk_ = posix_disk();  // frees the rest of the previous file
        remove();
        EXPECT_TRUE(eventually([&] {
            const uint64_t left = removed_bytes();
            return left > 0 && left < large;
        })) << name;
    }
}

TEST_F(RemovedFilesTest, AllSpaceIsFreedInTheEnd) {
    make("f", medium);
    EXPECT_TRUE(disk_->remove(at("f")).ok());
    EXPECT_FALSE(disk_->exists(at("f")));
    EXPECT_TRUE(eventually([&] { return removed_bytes() == 0; }));
}

TEST_F(RemovedFilesTest, AReaderStillReadsEverything) {
    make("f", medium);
    auto reader = disk_->open(at("f"), Open::existing);
    ASSERT_TRUE(reader.ok()) << reader.status();
    EXPECT_TRUE(disk_->remove(at("f")).ok());
    free_another();
    EXPECT_EQ(text(**reader, 0, 5), "begin");
    EXPECT_EQ(text(**reader, medium - 3, 3), "end");
    reader->reset();
    EXPECT_TRUE(eventually([&] { return removed_bytes() == 0; }));
}

TEST_F(RemovedFilesTest, AFileWithAnotherNameIsLeftAlone) {
    make("f", medium);
    fs::create_hard_link(at("f"), at("copy"));
    EXPECT_TRUE(disk_->remove(at("f")).ok());
    free_another();
    EXPECT_EQ(fs::file_size(at("copy")), medium);
}

TEST_F(RemovedFilesTest, RemovingASymlinkKeepsItsTarget) {
    make("f", medium);
    fs::create_directory_symlink(root_ / "partition", root_ / "link");
    EXPECT_TRUE(disk_->remove_all(root_ / "link").ok());
    EXPECT_FALSE(disk_->exists(root_ / "link"));
    EXPECT_TRUE(disk_->exists(at("f")));
}

TEST_F(RemovedFilesTest, AStopDoesNotWaitForTheSteps) {
    make("f", large);
    {
        // O_PATH shows the file's size without counting as an open descriptor.
        const Descriptor observer(::open(at("f").c_str(), O_PATH));
        EXPECT_TRUE(disk_->remove(at("f")).ok());
        disk_.reset();
        EXPECT_GT(removed_bytes(), 0) << "the stop has run all steps";
    }
    EXPECT_EQ(removed_bytes(), 0);
}

TEST(PauseBetweenSteps, ShrinksWithTheBacklogAndIsZeroWhenSpaceIsShort) {
    constexpr uint64_t gib = 1 << 30;
    EXPECT_EQ(pause_between_steps(0, 0), milliseconds(100));
    EXPECT_EQ(pause_between_steps(gib, 100 * gib), milliseconds(100));
    EXPECT_EQ(pause_between_steps(75 * gib, 100 * gib), std::chrono::microseconds(3125));
    EXPECT_EQ(pause_between_steps(gib, gib - 1), milliseconds(0));
}

}  // namespace
}  // namespace io

// What only the store on disk does; what all do alike is in store_test.cc.
#include "storage/store/rocks_store.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <rocksdb/perf_context.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

namespace storage {
namespace {

using Durability = Store::Durability;

class RocksStoreTest : public testing::TestWithParam<int> {
  protected:
    RocksStoreTest() {
        // A death test runs the program anew: the child finds the parent's directory here.
        const char* given = std::getenv("MOLDAU_ROCKS_STORE_TEST");
        directory_ = given ? given
                           : std::filesystem::temp_directory_path() /
                                 ("moldau.rocks." + std::to_string(::getpid()));
        ::setenv("MOLDAU_ROCKS_STORE_TEST", directory_.c_str(), 1);
    }
    ~RocksStoreTest() override {
        ::unsetenv("MOLDAU_ROCKS_STORE_TEST");
        std::filesystem::remove_all(directory_);
    }

    std::string directory_;
};

std::string key(const std::string& side, int i) { return side + "/" + std::to_string(i); }

/// Writes synced and buffered batches in turn, notes each synced one in a file once it is, and is
/// killed somewhere in between.
void write_until_killed(const std::string& directory, int after_ms) {
    std::thread([after_ms] {
        std::this_thread::sleep_for(std::chrono::milliseconds(after_ms));
        ::kill(::getpid(), SIGKILL);
    }).detach();
    auto store = open_rocks_store(directory + "/db");
    int notes = ::open((directory + "/synced").c_str(), O_WRONLY | O_CREAT | O_APPEND, 0644);
    for (int i = 0;; ++i) {
        WriteBatch batch;
        batch.put(key("left", i), std::string(3000, 'x'));
        batch.put(key("right", i), "");
        bool sync = i % 3 == 0;
        auto status = (*store)->write(batch, sync ? Durability::synced : Durability::buffered);
        std::string note = std::to_string(i) + "\n";
        if (!status.ok()) ::_exit(1);
        if (sync && ::write(notes, note.data(), note.size()) < 0) ::_exit(2);
    }
}

using RocksStoreDeathTest = RocksStoreTest;

TEST_P(RocksStoreDeathTest, AKilledWriterLosesNoSyncedBatch) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    std::filesystem::create_directories(directory_);
    EXPECT_EXIT(write_until_killed(directory_, GetParam()), testing::KilledBySignal(SIGKILL), "");
    int last = -1;
    std::ifstream notes(directory_ + "/synced");
    for (int i; notes >> i;) last = i;
    auto store = open_rocks_store(directory_ + "/db");
    ASSERT_TRUE(store.ok()) << store.status();
    int n = 0;
    while ((*store)->get(key("left", n))->has_value()) {
        ASSERT_TRUE((*store)->get(key("right", n))->has_value()) << n;
        ++n;
    }
    EXPECT_GT(n, last);
    int rows = 0;
    EXPECT_TRUE((*store)->scan("", [&](auto, auto) { return ++rows > 0; }).ok());
    EXPECT_EQ(rows, 2 * n) << "a batch after a lost one";
}

INSTANTIATE_TEST_SUITE_P(AfterMilliseconds, RocksStoreDeathTest,
                         testing::Values(200, 317, 450, 700));

TEST_F(RocksStoreTest, IsThereAfterAClose) {
    for (int i = 0; i < 3; ++i) {
        auto store = open_rocks_store(directory_);
        ASSERT_TRUE(store.ok()) << store.status();
        WriteBatch batch;
        batch.put(std::to_string(i), "x");
        ASSERT_TRUE((*store)->write(batch, Durability::buffered).ok());
        for (int k = 0; k <= i; ++k) EXPECT_TRUE((*store)->get(std::to_string(k))->has_value());
    }
}

TEST_F(RocksStoreTest, AScanDoesNotPassTheDeletedRowsAfterItsPrefix) {
    const auto store = open_rocks_store(directory_).value();
    WriteBatch batch;
    batch.put("a\xff/1", "x");
    for (int i = 0; i < 100; ++i) batch.remove("b/" + std::to_string(i));
    ASSERT_TRUE(store->write(batch, Durability::buffered).ok());
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
    rocksdb::get_perf_context()->Reset();
    int rows = 0;
    ASSERT_TRUE(store->scan("a\xff", [&](auto, auto) { return ++rows > 0; }).ok());
    EXPECT_EQ(rows, 1);
    EXPECT_EQ(rocksdb::get_perf_context()->internal_delete_skipped_count, 0u);
    ASSERT_TRUE(store->scan("b", [](auto, auto) { return true; }).ok());
    EXPECT_EQ(rocksdb::get_perf_context()->internal_delete_skipped_count, 100u);
}

TEST_F(RocksStoreTest, AScanDoesNotReadTheLargeRowAfterItsPrefix) {
    WriteBatch batch;
    batch.put("b", std::string(1 << 20, 'x'));
    ASSERT_TRUE(open_rocks_store(directory_).value()->write(batch, Durability::synced).ok());
    const auto store = open_rocks_store(directory_).value();  // which moves the row to a table
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
    rocksdb::get_perf_context()->Reset();
    ASSERT_TRUE(store->scan("a", [](auto, auto) { return true; }).ok());
    EXPECT_LT(rocksdb::get_perf_context()->block_read_byte, 4096u);
    ASSERT_TRUE(store->scan("b", [](auto, auto) { return true; }).ok());
    EXPECT_GT(rocksdb::get_perf_context()->block_read_byte, 1u << 20);
}

TEST_F(RocksStoreTest, AScanDoesNotReadTheLargeRowsAroundItsPrefix) {
    WriteBatch batch;
    batch.put("broker/clock", "1799429688596");
    for (const char* name : {"m/a", "z/a"}) batch.put(name, std::string(1 << 20, 'x'));
    ASSERT_TRUE(open_rocks_store(directory_).value()->write(batch, Durability::synced).ok());
    const auto store = open_rocks_store(directory_).value();
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
    rocksdb::get_perf_context()->Reset();
    for (const char* prefix : {"c/", "m/b"})
        ASSERT_TRUE(store->scan(prefix, [](auto, auto) { return true; }).ok());
    EXPECT_LT(rocksdb::get_perf_context()->block_read_byte, 4096U);
}

TEST_F(RocksStoreTest, OpensOnce) {
    auto store = open_rocks_store(directory_);
    ASSERT_TRUE(store.ok());
    EXPECT_EQ(open_rocks_store(directory_).status().code(), absl::StatusCode::kFailedPrecondition);
}

/// Other failures have the word in them, too, if only by their path.
TEST_F(RocksStoreTest, OnlyALockThatIsHeldMeansAnotherProcess) {
    std::filesystem::create_directories(directory_ + "/LOCK");
    const auto status = open_rocks_store(directory_).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kUnavailable) << status;
}

TEST_F(RocksStoreTest, RefusesBrokenFilesAndUnusableDirectories) {
    {
        auto store = open_rocks_store(directory_);
        ASSERT_TRUE(store.ok());
    }
    for (const auto& entry : std::filesystem::directory_iterator(directory_)) {
        if (entry.path().filename().string().starts_with("MANIFEST"))
            std::ofstream(entry.path()) << "no manifest";
    }
    EXPECT_EQ(open_rocks_store(directory_).status().code(), absl::StatusCode::kDataLoss);
    std::ofstream(directory_ + "/file") << "x";
    EXPECT_EQ(open_rocks_store(directory_ + "/file/db").status().code(),
              absl::StatusCode::kFailedPrecondition);
}

/// Writes until the disk is full, and ends with 7 if all is as it should be then.
void fill_the_disk(const std::string& directory) {
    int told = 0;
    auto store = open_rocks_store(directory, [&](const base::Status&) { ++told; });
    std::signal(SIGXFSZ, SIG_IGN);
    const rlimit most{1 << 16, 1 << 16};
    ::setrlimit(RLIMIT_FSIZE, &most);
    WriteBatch batch;
    batch.put("k", std::string(1000, 'x'));
    int written = 0;
    while (written < 1000 && (*store)->write(batch, Durability::synced).ok()) ++written;
    const bool refused = !(*store)->write(WriteBatch(), Durability::buffered).ok();
    store->reset();
    ::_exit(written > 0 && written < 1000 && refused && told == 1 ? 7 : 1);
}

TEST_F(RocksStoreDeathTest, AfterAFailedWriteItTakesNothingMoreAndStops) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    std::filesystem::create_directories(directory_);
    EXPECT_EXIT(fill_the_disk(directory_ + "/db"), testing::ExitedWithCode(7), "");
    auto store = open_rocks_store(directory_ + "/db");
    ASSERT_TRUE(store.ok()) << store.status();
    EXPECT_EQ((*store)->get("k")->value().size(), 1000u);
}

TEST_F(RocksStoreTest, StaysSmall) {
    auto store = open_rocks_store(directory_);
    ASSERT_TRUE(store.ok());
    // The same keys again and again, as checkpoints are: old values must not pile up.
    for (int i = 0; i < 40'000; ++i) {
        WriteBatch batch;
        batch.put(key("checkpoint", i % 100), std::string(2'000, static_cast<char>(i)));
        ASSERT_TRUE((*store)->write(batch, Durability::buffered).ok());
    }
    uint64_t bytes = 0;
    for (const auto& entry : std::filesystem::directory_iterator(directory_)) {
        std::error_code gone;
        uint64_t size = entry.file_size(gone);
        if (!gone) bytes += size;
    }
    EXPECT_LT(bytes, 40U << 20);
}

}  // namespace
}  // namespace storage

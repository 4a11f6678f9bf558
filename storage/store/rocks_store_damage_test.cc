// A damaged write-ahead log is rejected; one torn by a power loss is accepted.
#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <thread>

#include "storage/store/rocks_store.h"
#include "storage/store/sync_mark.h"

namespace storage {
namespace {

namespace fs = std::filesystem;
using absl::StatusCode;
using Durability = Store::Durability;

std::string read(const fs::path& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
}

void write(const fs::path& path, const std::string& bytes) {
    std::ofstream(path, std::ios::binary) << bytes;
}

class RocksStoreDamageTest : public testing::Test {
  protected:
    ~RocksStoreDamageTest() override { fs::remove_all(folder_); }

    std::unique_ptr<Store> open() {
        auto store = open_rocks_store(directory_);
        EXPECT_TRUE(store.ok()) << store.status();
        return *std::move(store);
    }
    /// Writes rows "0", "1" … in separate batches. Each takes 64 bytes of the log, so that log
    /// blocks and disk blocks begin with a row.
    void put(Store& store, int count, Durability durability) {
        for (; count > 0; --count, ++rows_) {
            WriteBatch batch;
            const auto key = std::to_string(rows_);
            batch.put(key, std::string(42 - key.size(), 'x'));
            ASSERT_TRUE(store.write(batch, durability).ok());
        }
    }
    /// Counts the rows, and checks that they are the first ones written.
    static int rows(const Store& store) {
        int found = 0;
        EXPECT_TRUE(store.scan("", [&](auto, auto) { return ++found > 0; }).ok());
        for (int i = 0; i < found; ++i) EXPECT_TRUE(store.get(std::to_string(i))->has_value()) << i;
        return found;
    }
    fs::path newest(const std::string& extension) const {
        fs::path found;
        for (const auto& entry : fs::directory_iterator(directory_))
            if (entry.path().extension() == extension) found = std::max(found, entry.path());
        return found;
    }
    /// Applies `change` to a copy and opens it. Returns the status, and the row count on success.
    std::pair<StatusCode, int> after(const std::function<void(const fs::path&)>& change) {
        const fs::path copy = folder_ / "copy";
        fs::remove_all(copy);
        fs::copy(directory_, copy);
        change(copy);
        auto store = open_rocks_store(copy);
        return {store.status().code(), store.ok() ? rows(**store) : -1};
    }

    const fs::path folder_ =
        fs::temp_directory_path() / ("moldau.damage." + std::to_string(::getpid()));
    const fs::path directory_ = folder_ / "db";
    int rows_ = 0;
};

TEST_F(RocksStoreDamageTest, AFlippedBitInWhatWasSyncedIsRefusedAndNothingIsChanged) {
    auto store = open();
    put(*store, 10, Durability::synced);
    store.reset();
    const auto log = newest(".log");
    const auto whole = read(log);
    ASSERT_EQ(whole.size(), 640u);
    for (size_t at = 0; at < whole.size(); at += 3) {
        auto damaged = whole;
        damaged[at] = static_cast<char>(damaged[at] ^ 1 << at % 8);
        write(log, damaged);
        const auto status = open_rocks_store(directory_).status();
        ASSERT_EQ(status.code(), StatusCode::kDataLoss) << "byte " << at << ": " << status;
        ASSERT_EQ(read(log), damaged);
    }
    write(log, whole);
    EXPECT_EQ(rows(*open()), 10);
}

TEST_F(RocksStoreDamageTest, MissingFilesAreRefused) {
    put(*open(), 10, Durability::synced);
    put(*open(), 10, Durability::synced);
    const auto log = newest(".log").filename();
    const auto table = newest(".sst").filename();
    const auto lost = [&](const fs::path& name) {
        return after([&](const fs::path& copy) { fs::remove(copy / name); }).first;
    };
    EXPECT_EQ(lost(log), StatusCode::kDataLoss);
    EXPECT_EQ(lost(table), StatusCode::kDataLoss);
    EXPECT_EQ(lost("CURRENT"), StatusCode::kDataLoss);
    EXPECT_EQ(lost("SYNCED"), StatusCode::kOk) << "as it was written by a version before";
    EXPECT_EQ(after([&](const fs::path& copy) { fs::resize_file(copy / log, 576); }).first,
              StatusCode::kDataLoss);
    EXPECT_EQ(after([](const fs::path&) {}), std::pair(StatusCode::kOk, 20));
}

TEST_F(RocksStoreDamageTest, AFlippedBitInATableIsRefused) {
    put(*open(), 10, Durability::synced);
    open();
    const auto table = newest(".sst").filename();
    const auto flipped = [&](uint64_t at) {
        return after([&](const fs::path& copy) {
                   auto bytes = read(copy / table);
                   bytes[at] = static_cast<char>(bytes[at] ^ 1);
                   write(copy / table, bytes);
               })
            .first;
    };
    EXPECT_EQ(flipped(20), StatusCode::kDataLoss);
    EXPECT_EQ(flipped(200), StatusCode::kDataLoss);
}

/// Any unsynced page may be lost: some are zeros although later ones are intact.
TEST_F(RocksStoreDamageTest, ATornTailIsCutAtItsFirstHole) {
    constexpr uint64_t kPage = 4096;
    auto store = open();
    put(*store, 70, Durability::synced);
    put(*store, 1500, Durability::buffered);
    const auto log = newest(".log").filename();
    const auto size = fs::file_size(directory_ / log);
    ASSERT_EQ(size, 64u * 1570);
    const auto torn = [&](uint64_t left, uint64_t hole) {
        return after([&](const fs::path& copy) {
            auto bytes = read(copy / log).substr(0, left);
            for (auto at = hole; at < std::min(hole + kPage, left); ++at) bytes[at] = 0;
            write(copy / log, bytes);
        });
    };
    for (uint64_t hole = 2 * kPage; hole < size; hole += kPage)
        EXPECT_EQ(torn(size, hole), std::pair(StatusCode::kOk, static_cast<int>(hole / 64)));
    for (uint64_t left = 64 * 70; left < size; left += 7777)
        EXPECT_EQ(torn(left, size), std::pair(StatusCode::kOk, static_cast<int>(left / 64)));
    EXPECT_EQ(torn(size, kPage).first, StatusCode::kDataLoss) << "the last synced rows lie there";
}

/// The mark is exact to the row, even with concurrent writers.
TEST_F(RocksStoreDamageTest, TheMarkIsThatOfTheLastSyncedRow) {
    auto store = open();
    const auto write = [&](const std::string& side, Durability durability) {
        for (int i = 0; i < 300; ++i) {
            WriteBatch batch;
            for (const char* const key : {"a", "b", "c"}) batch.put(side + key, "");
            EXPECT_TRUE(store->write(batch, durability).ok());
        }
    };
    std::thread first(write, "1", Durability::synced), second(write, "2", Durability::synced);
    write("3", Durability::synced);
    first.join();
    second.join();
    const auto marked = [&] { return (*SyncMark::open(directory_))->number(); };
    EXPECT_EQ(marked(), 2700u);
    write("4", Durability::buffered);
    EXPECT_EQ(marked(), 2700u);
    EXPECT_TRUE(store->write(WriteBatch(), Durability::synced).ok());
    EXPECT_EQ(marked(), 3600u);
}

}  // namespace
}  // namespace storage

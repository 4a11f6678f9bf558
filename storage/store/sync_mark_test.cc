#include "storage/store/sync_mark.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>
#include <vector>

namespace storage {
namespace {

class SyncMarkTest : public testing::Test {
  protected:
    SyncMarkTest() { std::filesystem::create_directories(directory_); }
    ~SyncMarkTest() override { std::filesystem::remove_all(directory_); }

    std::unique_ptr<SyncMark> open() {
        auto mark = SyncMark::open(directory_);
        EXPECT_TRUE(mark.ok()) << mark.status();
        return *std::move(mark);
    }
    void damage(int slot) {
        std::fstream file(directory_ + "/SYNCED", std::ios::in | std::ios::out | std::ios::binary);
        file.seekp(slot * 4096 + 3);
        file.put('x');
    }

    const std::string directory_ =
        std::filesystem::temp_directory_path() / ("moldau.mark." + std::to_string(::getpid()));
};

TEST_F(SyncMarkTest, KeepsTheHighestNumber) {
    EXPECT_EQ(open()->number(), 0u);
    for (const uint64_t number : {5u, 9u, 7u, 300u}) ASSERT_TRUE(open()->advance(number).ok());
    EXPECT_EQ(open()->number(), 300u);
}

TEST_F(SyncMarkTest, ATornWriteLeavesThePreviousNumber) {
    const auto mark = open();
    for (uint64_t number = 1; number <= 4; ++number) ASSERT_TRUE(mark->advance(number).ok());
    damage(1);
    EXPECT_EQ(open()->number(), 3u);
    ASSERT_TRUE(open()->advance(8).ok());
    EXPECT_EQ(open()->number(), 8u);
    damage(0);
    EXPECT_EQ(open()->number(), 8u) << "the damaged place was written anew";
    damage(1);
    EXPECT_EQ(open()->number(), 0u) << "nothing is known";
}

TEST_F(SyncMarkTest, AdvancesFromSeveralThreads) {
    const auto mark = open();
    std::vector<std::thread> threads;
    for (uint64_t t = 0; t < 4; ++t)
        threads.emplace_back([&, t] {
            for (uint64_t i = 1; i <= 200; ++i) EXPECT_TRUE(mark->advance(i * 4 + t).ok());
        });
    for (auto& thread : threads) thread.join();
    EXPECT_EQ(open()->number(), 803u);
}

}  // namespace
}  // namespace storage

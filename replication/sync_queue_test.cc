#include "replication/sync_queue.h"

#include <gmock/gmock.h>

#include <functional>

#include "io/fake_shards.h"
#include "io/memory_disk.h"

namespace replication {
namespace {

/// Notes how many syncs each group had.
class Groups final : public storage::SharedSync {
  public:
    explicit Groups(std::vector<size_t>& sizes) : sizes_(sizes) {}
    bool takes(const storage::Sync&) const override { return true; }
    size_t together(std::span<const storage::Sync> syncs) const override {
        between();
        return std::min(most, syncs.size());
    }
    base::Status run(std::span<storage::Sync> syncs) override {
        sizes_.push_back(syncs.size());
        if (during) during();
        return outcome;
    }

    bool would_take(uint64_t bytes) const override { return bytes <= 100; }
    base::Status prepare() override {
        ++prepared;
        return outcome;
    }

    base::Status write_back_now() override {
        ++hurried;
        return outcome;
    }

    bool crowded() const override { return is_crowded; }
    base::Status write_back() override {
        writing_back();
        return outcome;
    }

    base::Function<void()> during;
    std::function<void()> writing_back = [] {};
    bool is_crowded = false;
    std::function<void()> between = [] {};
    size_t most = 100;
    base::Status outcome;
    int prepared = 0;
    int hurried = 0;

  private:
    std::vector<size_t>& sizes_;
};

class SyncQueueTest : public ::testing::Test {
  protected:
    SyncQueueTest() {
        CHECK(disk.make_directories("/d").ok());
        auto way = std::make_unique<Groups>(sizes);
        groups = way.get();
        dir = std::make_shared<LogDir>(shards, disk, "/d", 0);
        queue = std::make_shared<SyncQueue>(shards, dir, std::move(way));
    }
    void add() {
        queue->add(shards.at(0), {},
                   [this](storage::Sync, const base::Status& status, std::chrono::microseconds) {
                       ++(status.ok() ? done : failed);
                   });
    }

    io::MemoryDisk disk;
    io::FakeShards shards;
    std::vector<size_t> sizes;
    Groups* groups = nullptr;
    std::shared_ptr<LogDir> dir;
    std::shared_ptr<SyncQueue> queue;
    int done = 0;
    int failed = 0;
};

TEST_F(SyncQueueTest, WhatWaitsGoesTogether) {
    for (int i = 0; i < 3; ++i) add();
    EXPECT_EQ(shards.blocking(), 1u);
    // Those that come while a group is out are the next one.
    groups->during = [&] {
        EXPECT_TRUE(dir->oldest_sync());
        if (sizes.size() > 1) return;
        add();
        add();
    };
    shards.settle();
    EXPECT_THAT(sizes, ::testing::ElementsAre(3, 2));
    EXPECT_EQ(done, 5);
    add();
    shards.settle();
    EXPECT_THAT(sizes, ::testing::ElementsAre(3, 2, 1));
}

TEST_F(SyncQueueTest, GroupsAreFewWhileAJournalRunsOutOfRoom) {
    constexpr int kGroups = 50;
    groups->is_crowded = true;
    groups->writing_back = [&] {
        const auto began = std::chrono::steady_clock::now();
        for (int i = 0; i <= kGroups; ++i) {
            add();
            shards.settle();
        }
        EXPECT_GE(std::chrono::steady_clock::now() - began, kGroups * SyncPace::slowest);
    };
    queue->write_back_soon();
    shards.settle();
    EXPECT_EQ(done, kGroups + 1);
}

/// Else nobody hears of any before all are done, and the disk seems to have stalled.
TEST_F(SyncQueueTest, WhatCantGoTogetherIsToldPartByPart) {
    groups->most = 2;
    std::vector<int> told;
    groups->between = [&] {
        EXPECT_FALSE(dir->oldest_sync());
        shards.run_posted();
        told.push_back(done);
    };
    for (int i = 0; i < 5; ++i) add();
    shards.run_one_blocking();
    EXPECT_THAT(sizes, ::testing::ElementsAre(2, 2, 1));
    EXPECT_THAT(told, ::testing::ElementsAre(0, 2, 4));
    EXPECT_EQ(shards.blocking(), 0u);
    shards.settle();
    EXPECT_EQ(done, 5);
}

TEST_F(SyncQueueTest, WhereManySmallOnesGoAloneItIsPrepared) {
    const auto go_alone = [&](int times, uint64_t bytes, base::InstantMs now) {
        for (int i = 0; i < times; ++i) queue->went_alone(bytes, now);
        shards.settle();
        return groups->prepared;
    };
    EXPECT_EQ(go_alone(99, 1, 5000), 0);
    EXPECT_EQ(go_alone(99, 1, 6000), 0) << "of another second";
    EXPECT_EQ(go_alone(1000, 101, 6000), 0) << "too large for it";
    groups->outcome = base::exhausted("no space left");
    EXPECT_EQ(go_alone(1, 1, 6999), 1);
    EXPECT_EQ(go_alone(1000, 1, 10'000), 1) << "not again and again";
    EXPECT_EQ(go_alone(1000, 1, 70'000), 2);
}

TEST_F(SyncQueueTest, AStopWaitsForNoPauses) {
    EXPECT_TRUE(queue->write_back().ok());
    EXPECT_EQ(groups->hurried, 1);
}

TEST_F(SyncQueueTest, AFailureIsToldToAllOfTheGroup) {
    groups->outcome = base::unavailable("input/output error");
    add();
    add();
    shards.settle();
    EXPECT_EQ(failed, 2);
}

TEST_F(SyncQueueTest, WhatFailsForAllFencesTheDirectory) {
    groups->outcome = base::precondition("the journal is closed");
    add();
    shards.settle();
    EXPECT_FALSE(dir->fenced()) << "a node that stops has not failed";
    groups->outcome = base::unavailable("no space left for the journal");
    add();
    shards.settle();
    EXPECT_TRUE(dir->fenced());
}

}  // namespace
}  // namespace replication

#include "replication/sync_queue.h"

#include <gmock/gmock.h>

#include <functional>

#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"

namespace replication {
namespace {

/// Records the size of each group.
class FakeSharedSync final : public storage::SharedSync {
  public:
    explicit FakeSharedSync(std::vector<size_t>& sizes) : sizes_(sizes) {}
    bool accepts(const storage::Sync&) const override { return true; }
    size_t group_size(std::span<const storage::Sync> syncs) const override {
        between();
        return std::min(max_group_size, syncs.size());
    }
    base::Status run(std::span<storage::Sync> syncs) override {
        sizes_.push_back(syncs.size());
        if (during) during();
        return outcome;
    }

    bool can_start_groups() const override { return starts; }
    bool try_start(std::span<storage::Sync> syncs, io::Shard&,
                   base::Function<void()> on_end) override {
        if (syncs.size() > max_group_size) return false;
        sizes_.push_back(syncs.size());
        ended = std::move(on_end);
        return true;
    }
    std::optional<base::Status> try_finish() override {
        return finish_blocks ? std::nullopt : std::optional(outcome);
    }
    base::Status finish() override { return outcome; }
    void end_write() { std::exchange(ended, nullptr)(); }

    bool would_accept(uint64_t bytes) const override { return bytes <= 100; }
    base::Status prepare() override {
        ++prepared;
        return outcome;
    }

    base::Status write_back_now() override {
        ++urgent_write_backs;
        return outcome;
    }

    bool is_crowded() const override { return nearly_full; }
    base::Status write_back() override {
        writing_back();
        return outcome;
    }

    bool wants_write_behind() override { return has_chunks; }
    void write_behind() override { ++write_behinds; }

    bool wants_to_grow() override { return is_too_small; }
    base::Status grow() override {
        ++growths;
        return growth;
    }

    bool is_too_small = false;
    int growths = 0;
    base::Status growth;
    bool has_chunks = false;
    int write_behinds = 0;
    bool starts = false;
    bool finish_blocks = false;
    base::Function<void()> ended;
    base::Function<void()> during;
    std::function<void()> writing_back = [] {};
    bool nearly_full = false;
    std::function<void()> between = [] {};
    size_t max_group_size = 100;
    base::Status outcome;
    int prepared = 0;
    int urgent_write_backs = 0;

  private:
    std::vector<size_t>& sizes_;
};

class SyncQueueTest : public ::testing::Test {
  protected:
    SyncQueueTest() {
        CHECK(disk.make_directories("/d").ok());
        auto shared_sync = std::make_unique<FakeSharedSync>(sizes);
        groups = shared_sync.get();
        dir = std::make_shared<LogDir>(shards, disk, "/d", 0);
        queue = std::make_shared<SyncQueue>(shards, dir, std::move(shared_sync));
    }
    void add() {
        queue->add(shards.at(0), {},
                   [this](const storage::Sync&, const base::Status& status,
                          std::chrono::microseconds) { ++(status.ok() ? done : failed); });
    }

    io::MemoryDisk disk;
    io::FakeShards shards;
    std::vector<size_t> sizes;
    FakeSharedSync* groups = nullptr;
    std::shared_ptr<LogDir> dir;
    std::shared_ptr<SyncQueue> queue;
    int done = 0;
    int failed = 0;
};

TEST_F(SyncQueueTest, WaitingSyncsRunAsOneGroup) {
    for (int i = 0; i < 3; ++i) add();
    EXPECT_EQ(shards.blocking(), 1u);
    // Syncs that arrive while a group runs form the next group.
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

TEST_F(SyncQueueTest, APartitionCanJoinTheGroupAfterItsOwn) {
    queue->add(shards.at(0), {}, [this](const auto&...) { add(); });
    groups->during = [&] {
        if (sizes.size() == 1) add();
    };
    shards.run_one_blocking();
    EXPECT_EQ(shards.blocking(), 0u) << "the shard has yet to complete the first group";
    shards.settle();
    EXPECT_THAT(sizes, ::testing::ElementsAre(1, 2));
}

TEST_F(SyncQueueTest, AShardRunsGroupsWithoutThePool) {
    groups->starts = true;
    for (int i = 0; i < 3; ++i) add();
    shards.run_posted();
    add();
    add();
    shards.run_posted();
    EXPECT_THAT(sizes, ::testing::ElementsAre(3)) << "one group at a time";
    EXPECT_EQ(done, 0);
    EXPECT_TRUE(dir->oldest_sync());

    groups->end_write();
    EXPECT_EQ(done, 3);
    shards.run_posted();
    groups->end_write();
    EXPECT_THAT(sizes, ::testing::ElementsAre(3, 2));
    EXPECT_EQ(done, 5);
    EXPECT_FALSE(dir->oldest_sync());
    EXPECT_EQ(shards.blocking(), 0u);
}

TEST_F(SyncQueueTest, GroupsRunOnThePoolWhileTheyAreLarge) {
    groups->starts = true;
    const auto last_ran_on_pool = [this](int syncs) {
        bool on_pool = false;
        for (int group = 0; group < 50; ++group) {
            for (int i = 0; i < syncs; ++i) add();
            shards.settle();
            on_pool = !groups->ended;
            if (!on_pool) groups->end_write();
        }
        return on_pool;
    };
    EXPECT_FALSE(last_ran_on_pool(2));
    EXPECT_TRUE(last_ran_on_pool(6));
    EXPECT_FALSE(last_ran_on_pool(1));
    EXPECT_EQ(done, 50 * (2 + 6 + 1));
}

TEST_F(SyncQueueTest, AShardTakesOverAgainAfterAGroupOnThePool) {
    groups->starts = true;
    groups->max_group_size = 2;
    groups->during = [&] {
        if (sizes.size() == 1) add();
    };
    for (int i = 0; i < 3; ++i) add();
    shards.settle();
    EXPECT_EQ(done, 3);
    groups->end_write();
    EXPECT_THAT(sizes, ::testing::ElementsAre(2, 1, 1));
    EXPECT_EQ(done, 4);
}

TEST_F(SyncQueueTest, ThePoolFinishesAGroupIfThatBlocks) {
    groups->starts = groups->finish_blocks = true;
    groups->outcome = base::unavailable("input/output error");
    add();
    shards.run_posted();
    groups->end_write();
    shards.run_posted();
    EXPECT_EQ(failed, 0);
    EXPECT_TRUE(dir->oldest_sync()) << "a stalled disk must be noticed";
    shards.settle();
    EXPECT_EQ(failed, 1);
    EXPECT_TRUE(dir->fenced());
}

TEST_F(SyncQueueTest, GroupsSlowDownWhileTheJournalIsNearlyFull) {
    constexpr int kGroups = 50;
    groups->nearly_full = true;
    groups->starts = true;
    groups->writing_back = [&] {
        const auto began = std::chrono::steady_clock::now();
        for (int i = 0; i <= kGroups; ++i) {
            add();
            shards.settle();
        }
        EXPECT_GE(std::chrono::steady_clock::now() - began, kGroups * SyncPace::max_interval);
    };
    queue->write_back_soon();
    shards.settle();
    EXPECT_EQ(done, kGroups + 1);
}

TEST_F(SyncQueueTest, WriteBehindTakesOneThreadAndDelaysNoGroup) {
    groups->starts = groups->has_chunks = groups->nearly_full = true;
    for (int i = 0; i < 3; ++i) {
        add();
        shards.run_posted();
        groups->end_write();
    }
    EXPECT_EQ(done, 3);
    EXPECT_EQ(shards.blocking(), 1u);
    shards.settle();
    EXPECT_EQ(groups->write_behinds, 1);
}

TEST_F(SyncQueueTest, TheJournalGrowsUnlessTheDiskIsSlowOrThatHasJustFailed) {
    const auto growths_after_a_group = [&] {
        add();
        shards.settle();
        return groups->growths;
    };
    groups->is_too_small = true;
    dir->set_speed(LogDir::Speed::demoted);
    EXPECT_EQ(growths_after_a_group(), 0);
    dir->set_speed(LogDir::Speed::normal);
    EXPECT_EQ(growths_after_a_group(), 1);
    groups->growth = base::exhausted("no space");
    EXPECT_EQ(growths_after_a_group(), 2);
    EXPECT_EQ(growths_after_a_group(), 2);
    EXPECT_FALSE(dir->fenced());
}

/// If no sync completed until all had, the disk would appear stalled.
TEST_F(SyncQueueTest, ASplitGroupCompletesPartByPart) {
    groups->max_group_size = 2;
    std::vector<int> completed;
    groups->between = [&] {
        EXPECT_FALSE(dir->oldest_sync());
        shards.run_posted();
        completed.push_back(done);
    };
    for (int i = 0; i < 5; ++i) add();
    shards.run_one_blocking();
    EXPECT_THAT(sizes, ::testing::ElementsAre(2, 2, 1));
    EXPECT_THAT(completed, ::testing::ElementsAre(0, 2, 4));
    EXPECT_EQ(shards.blocking(), 0u);
    shards.settle();
    EXPECT_EQ(done, 5);
}

TEST_F(SyncQueueTest, ManySmallUnsharedSyncsTriggerPrepare) {
    const auto sync_unshared = [&](int times, uint64_t bytes, base::InstantMs now) {
        for (int i = 0; i < times; ++i) queue->record_unshared_sync(bytes, now);
        shards.settle();
        return groups->prepared;
    };
    EXPECT_EQ(sync_unshared(99, 1, 5000), 0);
    EXPECT_EQ(sync_unshared(99, 1, 6000), 0) << "of another second";
    EXPECT_EQ(sync_unshared(1000, 101, 6000), 0) << "too large for it";
    groups->outcome = base::exhausted("no space left");
    EXPECT_EQ(sync_unshared(1, 1, 6999), 1);
    EXPECT_EQ(sync_unshared(1000, 1, 10'000), 1) << "not again and again";
    EXPECT_EQ(sync_unshared(1000, 1, 70'000), 2);
}

TEST_F(SyncQueueTest, ASmallSyncThatWaitsLongForAThreadTriggersPrepare) {
    queue->record_unshared_wait(1, 499, 5000);
    queue->record_unshared_wait(0, 500, 5000);
    queue->record_unshared_wait(101, 500, 5000);
    EXPECT_EQ(groups->prepared, 0);
    groups->outcome = base::exhausted("no space left");
    queue->record_unshared_wait(1, 500, 5000);
    queue->record_unshared_wait(1, 500, 6000);
    EXPECT_EQ(groups->prepared, 1);
}

TEST_F(SyncQueueTest, AShutdownWritesBackWithoutPauses) {
    EXPECT_TRUE(queue->write_back().ok());
    EXPECT_EQ(groups->urgent_write_backs, 1);
}

TEST_F(SyncQueueTest, AFailureIsReportedToTheWholeGroup) {
    groups->outcome = base::unavailable("input/output error");
    add();
    add();
    shards.settle();
    EXPECT_EQ(failed, 2);
}

TEST_F(SyncQueueTest, AFailedSharedSyncFencesTheDirectory) {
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

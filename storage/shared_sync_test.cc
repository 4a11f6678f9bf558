#include "storage/shared_sync.h"

#include "common/base/check.h"
#include "storage/log_fixture.h"

namespace storage {
namespace {

class SharedSyncTest : public LogTest {
  protected:
    SharedSyncTest() {
        auto made = sync_by_volume(*disk, "data");
        CHECK(made.ok()) << made.status();
        shared_sync = *std::move(made);
        open();
    }
    base::Status share_sync() {
        auto taken = log->take_sync();
        CHECK(taken && shared_sync->accepts(*taken));
        auto outcome = shared_sync->run({&*taken, 1});
        log->synced(*taken, outcome);
        return outcome;
    }
    void expect_after_power_losses(base::Offset end) {
        log.reset();
        const auto before = std::move(disk);
        const auto rows = std::move(store);
        for (uint64_t seed = 0; seed < 20; ++seed) {
            log.reset();
            disk = before->after_power_loss(seed);
            store = rows->after_power_loss(seed);
            open();
            EXPECT_EQ(log->end(), end) << seed;
        }
    }

    std::unique_ptr<SharedSync> shared_sync;
};

TEST_F(SharedSyncTest, AVolumeSyncKeepsANewLogThroughAPowerLoss) {
    append_many(5);
    ASSERT_TRUE(share_sync().ok());
    EXPECT_EQ(log->synced(), 5);
    EXPECT_EQ(disk->count(io::MemoryDisk::Operation::sync), 0u);
    expect_after_power_losses(5);
}

TEST_F(SharedSyncTest, ASlowDiskSyncsAllRollsInOneCall) {
    bool is_slow = false;
    shared_sync = *sync_new_logs(*disk, "data", [&is_slow] { return is_slow; });
    append_many(1);
    ASSERT_TRUE(share_sync().ok());
    for (int i = 0; i < 3; ++i) {
        ASSERT_TRUE(log->roll(now).ok());
        append_many(1);
    }
    auto taken = log->take_sync();
    EXPECT_FALSE(shared_sync->accepts(*taken)) << "a quick disk syncs a log's own files";

    is_slow = true;
    ASSERT_TRUE(shared_sync->accepts(*taken));
    const auto syncs_before = disk->count(io::MemoryDisk::Operation::sync);
    log->synced(*taken, shared_sync->run({&*taken, 1}));
    EXPECT_EQ(disk->count(io::MemoryDisk::Operation::sync), syncs_before);
    EXPECT_EQ(disk->count(io::MemoryDisk::Operation::sync_volume), 1u);
    expect_after_power_losses(4);
}

/// The parameter is the number of logs.
class NewLogsSyncTest : public LogTest, public testing::WithParamInterface<size_t> {
  protected:
    std::vector<std::unique_ptr<Log>> open_all() {
        std::vector<std::unique_ptr<Log>> logs;
        for (size_t i = 0; i < GetParam(); ++i) {
            Log::Place at = place();
            at.id.index = static_cast<int32_t>(i);
            at.directory = "data/new-" + std::to_string(i);
            logs.push_back(*Log::open(at, config, now));
        }
        return logs;
    }
    /// Appends a record to each log, and syncs them as one group.
    void append_and_sync() {
        const auto shared_sync = *sync_new_logs(*disk, "data", [] { return false; });
        const auto logs = open_all();
        std::vector<Sync> syncs;
        for (const auto& one : logs) {
            append_one(*one);
            syncs.push_back(*one->take_sync());
            ASSERT_TRUE(shared_sync->accepts(syncs.back()));
        }
        ASSERT_EQ(shared_sync->run(syncs), base::ok());
        logs[0]->synced(syncs[0], base::ok());
        append_one(*logs[0]);
        EXPECT_FALSE(shared_sync->accepts(*logs[0]->take_sync())) << "it is no longer new";
    }
    void append_one(Log& to) {
        kafka::BatchBuilder builder;
        builder.add(now, "key", "value");
        base::Bytes bytes = std::move(builder).build();
        ASSERT_TRUE(to.append(bytes, 0, now).ok());
    }
};

TEST_P(NewLogsSyncTest, KeepsEveryLogThroughAPowerLoss) {
    append_and_sync();
    const bool used_syncfs = disk->count(io::MemoryDisk::Operation::sync_volume) > 0;
    EXPECT_EQ(used_syncfs, GetParam() >= min_logs_for_syncfs);
    const auto disk_before = std::move(disk);
    const auto store_before = std::move(store);
    for (uint64_t seed = 0; seed < 20; ++seed) {
        disk = disk_before->after_power_loss(seed);
        store = store_before->after_power_loss(seed);
        for (const auto& one : open_all()) EXPECT_GE(one->end(), 1) << seed;
    }
}

INSTANTIATE_TEST_SUITE_P(Groups, NewLogsSyncTest,
                         testing::Values(1, min_logs_for_syncfs - 1, min_logs_for_syncfs));

/// A file system reports a failure only once.
TEST_F(SharedSyncTest, EverySyncFailsAfterTheFirstFailure) {
    append_many(1);
    disk->fail(io::MemoryDisk::Operation::sync_volume);
    EXPECT_TRUE(absl::IsUnavailable(share_sync()));
    EXPECT_FALSE(log->health().ok());
    EXPECT_TRUE(absl::IsUnavailable(shared_sync->run({})));
}

}  // namespace
}  // namespace storage

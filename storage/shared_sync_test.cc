#include "storage/shared_sync.h"

#include "base/check.h"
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

    std::unique_ptr<SharedSync> shared_sync;
};

TEST_F(SharedSyncTest, AVolumeSyncKeepsANewLogThroughAPowerLoss) {
    append_many(5);
    ASSERT_TRUE(share_sync().ok());
    EXPECT_EQ(log->synced(), 5);
    EXPECT_EQ(disk->count(io::MemoryDisk::Operation::sync), 0u);
    log.reset();
    const auto before = std::move(disk);
    const auto rows = std::move(store);
    for (uint64_t seed = 0; seed < 20; ++seed) {
        log.reset();
        disk = before->after_power_loss(seed);
        store = rows->after_power_loss(seed);
        open();
        EXPECT_EQ(log->end(), 5) << seed;
    }
}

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

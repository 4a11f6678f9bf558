#include "common/kafka/backup_status.h"

#include <gmock/gmock.h>

namespace kafka {
namespace {

constexpr int64_t kHourMs = 3'600'000;

TEST(BackupStatus, AnUnreadableBackupDoesNotCount) {
    const DescribeBackupsResponse backups{
        .backups = {{.id = 1, .time_ms = 0}, {.id = 2, .error = "damaged"}}};
    EXPECT_EQ(backup_status(backups, 5 * kHourMs).age, "5 h");
    EXPECT_EQ(backup_status(backups, 5 * kHourMs).problem, "") << "there is no schedule";
}

TEST(BackupStatus, AScheduleMayMissOneBackup) {
    DescribeBackupsResponse backups{.interval_ms = kHourMs};
    EXPECT_THAT(backup_status(backups, 0).problem, ::testing::HasSubstr("none yet"));
    backups.backups = {{.id = 1, .time_ms = 0}};
    EXPECT_EQ(backup_status(backups, 2 * kHourMs).problem, "");
    EXPECT_THAT(backup_status(backups, 3 * kHourMs).problem, ::testing::HasSubstr("3 h old"));
    backups.list_error = "the store is down";
    EXPECT_THAT(backup_status(backups, 0).problem, ::testing::HasSubstr("the store is down"));
}

TEST(BackupStatus, AnUnusableBucketIsAProblemWithoutASchedule) {
    EXPECT_EQ(backup_status({.bucket_error = "access denied"}, 0).problem,
              "the bucket is unusable: access denied");
}

}  // namespace
}  // namespace kafka

#include "common/kafka/backup_status.h"

#include <algorithm>

namespace kafka {

namespace {

/// The alert MoldauBackupOverdue allows the same.
constexpr int64_t kBackupGraceMs = 600'000;

std::string backup_age_text(int64_t ms) {
    const int64_t seconds = std::max<int64_t>(ms, 0) / 1000, minutes = seconds / 60,
                  hours = minutes / 60;
    if (seconds < 120) return std::to_string(seconds) + " s";
    if (minutes < 120) return std::to_string(minutes) + " min";
    return hours < 48 ? std::to_string(hours) + " h" : std::to_string(hours / 24) + " days";
}

}  // namespace

const BackupSummary* last_good_backup(const DescribeBackupsResponse& response) {
    const auto last = std::find_if(response.backups.rbegin(), response.backups.rend(),
                                   [](const BackupSummary& one) { return one.error.empty(); });
    return last == response.backups.rend() ? nullptr : &*last;
}

BackupStatus backup_status(const DescribeBackupsResponse& response, base::TimestampMs now) {
    BackupStatus out;
    const BackupSummary* last = last_good_backup(response);
    if (last != nullptr) out.age = backup_age_text(now - last->time_ms);
    if (!response.bucket_error.empty())
        return {out.age, "the bucket is unusable: " + response.bucket_error,
                "Nothing is tiered or backed up meanwhile."};
    if (response.interval_ms == 0) return out;
    if (!response.list_error.empty())
        out.problem = "the backups can't be listed: " + response.list_error;
    else if (last == nullptr) out.problem = "backups are scheduled, but there is none yet";
    else if ((now - last->time_ms - kBackupGraceMs) / 2 > response.interval_ms)
        out.problem = "the last good backup is " + out.age + " old, despite the schedule";
    return out;
}

}  // namespace kafka

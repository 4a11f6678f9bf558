#include "common/kafka/backup_status.h"

#include <algorithm>

#include "common/base/phrases.h"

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

template <class Predicate>
const BackupSummary* last_backup_that(const DescribeBackupsResponse& response, Predicate holds) {
    const auto last =
        std::find_if(response.backups.rbegin(), response.backups.rend(),
                     [&](const BackupSummary& one) { return one.error.empty() && holds(one); });
    return last == response.backups.rend() ? nullptr : &*last;
}

/// Empty if the schedule works.
std::string schedule_problem(const DescribeBackupsResponse& response, base::TimestampMs now) {
    if (response.interval_ms == 0) return "";
    if (!response.list_error.empty()) return "the backups can't be listed: " + response.list_error;
    const BackupSummary* last = last_backup(response);
    if (last == nullptr) return "backups are scheduled, but there is none yet";
    if (last->incomplete_partitions > 0)
        return "the last backup is incomplete in " +
               base::counted(last->incomplete_partitions, "partition") + ", such as " +
               last->first_gap;
    if ((now - last->time_ms - kBackupGraceMs) / 2 <= response.interval_ms) return "";
    return "the last good backup is " + backup_age_text(now - last->time_ms) +
           " old, despite the schedule";
}

}  // namespace

const BackupSummary* last_backup(const DescribeBackupsResponse& response) {
    return last_backup_that(response, [](const BackupSummary&) { return true; });
}

const BackupSummary* last_good_backup(const DescribeBackupsResponse& response) {
    return last_backup_that(
        response, [](const BackupSummary& one) { return one.incomplete_partitions == 0; });
}

BackupStatus backup_status(const DescribeBackupsResponse& response, base::TimestampMs now) {
    BackupStatus out;
    const BackupSummary* last = last_good_backup(response);
    if (last != nullptr) out.age = backup_age_text(now - last->time_ms);
    if (!response.bucket_error.empty())
        return {out.age, "the bucket is unusable: " + response.bucket_error,
                "Such a broker uploads and deletes nothing meanwhile."};
    if (!response.tier_error.empty())
        return {out.age, "a tiered partition fails: " + response.tier_error,
                "Its leader retries. The metric moldau_tier_failing_partitions counts all."};
    out.problem = schedule_problem(response, now);
    if (out.problem.empty() && response.source_bytes > 0)
        return {out.age,
                std::to_string((response.source_bytes + 999'999) / 1'000'000) +
                    " MB of tiered records are still being copied from the restored backup",
                "They are served meanwhile. Keep that backup until this warning ends."};
    return out;
}

}  // namespace kafka

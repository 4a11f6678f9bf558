#pragma once
#include <cstdint>
#include <string>

#include "common/base/time.h"
#include "common/kafka/messages/backups.h"

namespace kafka {

/// The newest backup that can be read; null if there is none.
const BackupSummary* last_backup(const DescribeBackupsResponse&);
/// The newest that is also complete.
const BackupSummary* last_good_backup(const DescribeBackupsResponse&);

/// The state of a cluster's bucket and backups, as status and console show it.
struct BackupStatus {
    std::string age;      // of the last good one, like "12 min"; empty: there is none
    std::string problem;  // of the bucket or the schedule; empty if there is none
    std::string advice = "For the cause: moldau backup create";
};
BackupStatus backup_status(const DescribeBackupsResponse&, base::TimestampMs now);

}  // namespace kafka

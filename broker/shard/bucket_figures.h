#pragma once
#include <cstdint>
#include <string>

#include "common/base/status.h"

namespace broker {

/// One shard's use of the bucket, for the metrics.
struct BucketFigures {
    uint64_t uploaded_bytes = 0;
    uint64_t downloaded_bytes = 0;
    uint64_t failed_downloads = 0;
    uint64_t cached_bytes = 0;
    // These describe the partitions that the shard leads.
    uint64_t lag_bytes = 0;
    uint64_t write_failing_partitions = 0;
    uint64_t read_failing_partitions = 0;
    // Only on the first shard.
    std::string error = {};         // why the bucket is unusable
    std::string tier_error = {};    // a recent lasting failure of a partition
    base::Status copy_status = {};  // see BucketCheck::copy_status()
    int64_t backup_interval_ms = 0;
    int64_t last_backup_bytes = 0;
    int64_t incomplete_partitions = 0;  // of the last backup, good or not
    int64_t last_backup_ms = 0;         // 0: none is known
};

}  // namespace broker

#pragma once
#include <cstdint>
#include <string>

namespace broker {

/// One shard's use of the bucket, for the metrics.
struct BucketFigures {
    std::string error = {};  // why the bucket is unusable; only on the first shard
    uint64_t uploaded_bytes = 0;
    uint64_t downloaded_bytes = 0;
    uint64_t failed_downloads = 0;
    uint64_t cached_bytes = 0;
    // Of the partitions that the shard leads.
    uint64_t lag_bytes = 0;
    uint64_t write_failing_partitions = 0;
    uint64_t read_failing_partitions = 0;
    // Only on the first shard.
    int64_t backup_interval_ms = 0;
    int64_t last_backup_ms = 0;  // 0: none is known
};

}  // namespace broker

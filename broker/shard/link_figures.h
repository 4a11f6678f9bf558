#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace broker {

/// One cluster link on one shard, for the metrics.
struct LinkFigures {
    // These describe the read-only copies that the shard leads.
    int64_t max_lag_ms = 0;
    int64_t lag_records = 0;
    size_t failed_partitions = 0;
    /// Compacted, and behind by more than half of their delete.retention.ms.
    size_t tombstone_risk_partitions = 0;

    uint64_t copied_bytes = 0;
    int64_t missed_records = 0;
    /// By what is synced; only on the shard of the link's supervisor.
    std::map<std::string, int64_t> sync_age_ms;
};
using LinkFiguresByName = std::map<std::string, LinkFigures>;

}  // namespace broker

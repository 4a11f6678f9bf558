#pragma once
#include <cstddef>
#include <cstdint>

namespace share::state {

/// The settings of the share coordinator. The comments name the options, after
/// `share.coordinator.`.
struct Config {
    int32_t updates_per_snapshot = 500;           // snapshot.update.records.per.snapshot
    int64_t cold_snapshot_interval_ms = 300'000;  // cold.partition.snapshot.interval.ms
    int64_t prune_interval_ms = 300'000;          // state.topic.prune.interval.ms
    int64_t write_timeout_ms = 5'000;             // write.timeout.ms

    int32_t load_buffer_bytes = 256 << 10;

    // The limits of one partition of __share_group_state.
    size_t max_share_partitions = 200'000;
    size_t max_waiting_requests = 10'000;
    /// Per share partition: twice the highest limit of record locks. A snapshot fits in a batch.
    size_t max_state_batches = 20'000;
};

}  // namespace share::state

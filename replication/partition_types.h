#pragma once
#include <atomic>
#include <cstdint>
#include <optional>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "replication/replica/replica.h"
#include "storage/log.h"

/// The arguments and results of Partition's methods.
namespace replication {

struct PeerActivity;

class LogDir;

enum class Acks : int16_t { all = -1, none = 0, leader = 1 };

struct PartitionOptions {
    /// acks=all means "in memory of the in-sync replicas", not "on disk".
    bool write_caching = false;
    /// Appends continue when the disk has no more than its reserve left.
    bool uses_reserve = false;
    /// replica.lag.time.max.ms
    base::InstantMs lag_max_ms = 30'000;
    /// replica.slow.threshold.ms
    base::InstantMs slow_ms = 500;
    /// The log's retention is local.retention.*, so it applies only to what is in the bucket.
    bool has_local_retention = false;
};

/// Names a replica of a partition.
struct PartitionIdentity {
    base::TopicPartition id;
    replica::Replica::Self self;
    /// See Partitions::set_session_end. It outlives the partition. Null: the session has no end.
    const std::atomic<base::InstantMs>* session_end = nullptr;
    PeerActivity* peer_activity = nullptr;  // of its shard; null: nobody collects it
};

struct PartitionReadFrom {
    base::Offset offset = 0;
    uint32_t max_bytes = 0;
    bool at_least_one = false;             // the first-batch rule of Fetch
    base::LeaderEpoch current_epoch = -1;  // as the client knows it; -1: not given
    base::LeaderEpoch last_fetched_epoch = -1;
    bool from_follower = false;  // a follower may serve it, too (KIP-392)
    bool committed = false;      // read_committed: only below the last stable offset
};

struct PartitionRead {
    storage::LogRead records;
    base::Offset high_watermark = 0;
    base::Offset last_stable_offset = 0;
    base::Offset log_start = 0;
    std::optional<storage::EpochEnd> diverging;  // set: no records
    /// For a committed reader: which transactions among the records were aborted.
    storage::AbortedSearch aborted;
    LogDir* dir = nullptr;  // see Partition::log_dir()
};

/// The bytes that clients have appended and read since the partition was opened.
struct PartitionTraffic {
    uint64_t bytes_in = 0;
    uint64_t bytes_out = 0;
};

}  // namespace replication

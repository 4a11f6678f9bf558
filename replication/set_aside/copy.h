#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "replication/set_aside/file.h"
#include "storage/log.h"

namespace replication::set_aside {

/// The records that the reversal of a link loses. They are set aside completely or not at all.
struct Reversal {
    base::Offset offset = 0;
    std::map<int64_t, base::Offset> torn;  // see replica::Copy

    base::Offset first() const;
    bool loses(const kafka::BatchView&) const;
};

/// The batches that a truncation would remove. The log must not be truncated until they are copied.
struct Tail {
    base::TopicPartition id;
    std::string topic;
    base::Offset from = 0;
    base::Offset end = 0;
    base::LeaderEpoch last_epoch = -1;
    base::Offset high_watermark = 0;
    std::vector<storage::FileSlice> slices = {};
    base::Status unreadable = {};  // why some batches are not among the slices
    std::optional<Reversal> reversal = {};
};

/// The log from the batch with offset `from`, which must lie in it, to its end. On the log's shard;
/// reads no records.
Tail tail_of(const storage::Log&, const base::TopicPartition&, base::Offset from,
             base::Offset high_watermark);

/// The size of a file with all of its batches.
uint64_t file_bytes(const Tail&);

struct Copy {
    std::string path;
    std::optional<Header> header = {};  // nullopt: no file was written
    bool created = false;               // false: an earlier attempt wrote it
    std::string shortfall = {};         // why batches are missing; empty if none is
};

/// The maximum size of a file, and a description of the limit that sets it.
struct SizeLimit {
    uint64_t bytes = 0;
    std::string limit;
};

/// Writes the newest batches that fit to `path`, which is durable once its directory is synced.
/// kResourceExhausted if a reversal does not fit. After an error no file is left. Blocks.
base::Result<Copy> write_copy(io::Disk&, const std::string& path, const Tail&, const SizeLimit&,
                              base::TimestampMs now);

}  // namespace replication::set_aside

#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/function.h"
#include "base/ids.h"
#include "broker/console/session.h"

namespace broker::console {

using NamedPartition = std::pair<std::string, base::PartitionIndex>;  // topic and partition

/// Returns kNoBroker if the partition has no leader, or does not exist.
base::BrokerId leader_of(const metadata::Image&, const std::string& topic, base::PartitionIndex);

/// Selects the offsets to look up in addition to the end.
struct BoundsQuery {
    bool start = true;
    bool stable = false;
    std::optional<base::TimestampMs> time = {};
};

/// Offsets of one partition. They are valid only if `error` is OK.
struct Bounds {
    base::Offset start = 0;
    base::Offset at_time = 0;  // of the first record from that time on, or else `end`
    base::Offset stable = 0;   // the last stable offset
    base::Offset end = 0;      // the high watermark
    base::Status error = {};
};
using BoundsByPartition = std::map<NamedPartition, Bounds>;

/// Sends ListOffsets to the leaders. The result has every partition, with its offsets or an error.
void find_bounds(const Session&, const std::vector<NamedPartition>&, const BoundsQuery&,
                 base::Function<void(BoundsByPartition)> done);

/// Lists the start and end offsets of up to 1,000 partitions of `topic`, from partition `first` on,
/// or of `partition` alone. `time` adds the offset at that time, `isolation=read_committed` the
/// last stable offset. Partitions whose offsets are unknown are in `unavailable`.
void list_offsets(const Session&, const Query&, Reply);

}  // namespace broker::console

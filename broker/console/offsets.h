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

using Place = std::pair<std::string, base::PartitionIndex>;  // topic and partition

/// kNoBroker if the partition has none, or does not exist.
base::BrokerId leader_of(const metadata::Image&, const std::string& topic, base::PartitionIndex);

/// Which offsets to look up beside the end.
struct BoundsQuery {
    bool start = true;
    bool stable = false;
    std::optional<base::TimestampMs> time = {};
};

/// Offsets of one partition. They mean nothing unless `error` is OK.
struct Bounds {
    base::Offset start = 0;
    base::Offset at_time = 0;  // of the first record from that time on, or else `end`
    base::Offset stable = 0;   // the last stable offset
    base::Offset end = 0;      // the high watermark
    base::Status error = {};
};
using BoundsByPlace = std::map<Place, Bounds>;

/// Sends ListOffsets to the leaders. The result has every place, with its offsets or an error.
void find_bounds(const Session&, const std::vector<Place>&, const BoundsQuery&,
                 base::Function<void(BoundsByPlace)> done);

/// Where up to 1,000 partitions of `topic` start and end, from the partition `first` on, or only
/// `partition`. `time` adds the offset at that time, `isolation=read_committed` the last stable
/// offset. Partitions whose offsets are unknown are in `unavailable`.
void tell_offsets(const Session&, const Query&, Reply);

}  // namespace broker::console

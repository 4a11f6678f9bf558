#pragma once
#include <optional>
#include <string>
#include <vector>

#include "broker/console/session.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/kafka_client/offsets.h"

namespace broker::console {

using NamedPartition = kafka_client::TopicPartition;
using kafka_client::Bounds;
using kafka_client::BoundsByPartition;
using kafka_client::BoundsQuery;

/// Returns kNoBroker if the partition has no leader, or does not exist.
base::BrokerId leader_of(const metadata::Image&, const std::string& topic, base::PartitionIndex);

/// The start, the end, and the offset at `time` if there is one.
BoundsQuery bounds_at(std::optional<base::TimestampMs> time);

/// Sends ListOffsets to the leaders. The result has every partition, with its offsets or an error.
void find_bounds(const Session&, const std::vector<NamedPartition>&, const BoundsQuery&,
                 base::Function<void(BoundsByPartition)> done);

/// Lists the start and end offsets of up to 1,000 partitions of `topic`, from partition `first` on,
/// or of `partition` alone. `time` adds the offset at that time, `isolation=read_committed` the
/// last stable offset. Partitions whose offsets are unknown are in `unavailable`.
void list_offsets(const Session&, const Query&, Reply);

}  // namespace broker::console

#pragma once
#include <string>
#include <vector>

#include <map>
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka_client/cluster.h"
#include "common/kafka_client/partitions.h"

namespace kafka_client {

inline constexpr base::TimestampMs latest_offset = -1;  // the high watermark
inline constexpr base::TimestampMs earliest_offset = -2;

struct OffsetQuery {
    std::string topic;
    base::PartitionIndex partition = 0;
    base::TimestampMs timestamp = latest_offset;
};

struct ListedOffset {
    base::Offset offset = -1;  // -1: no record is as late as the timestamp
    base::TimestampMs timestamp = -1;
    base::LeaderEpoch leader_epoch = -1;
    base::TopicId topic_id;  // from the metadata that named the leader; zero before Kafka 2.8
};

/// Refreshes the metadata and sends ListOffsets to all leaders at once, without retries. The
/// results are in the order of the queries, which must name each partition at most once. Besides
/// the errors of a call: kNotFound for an unknown topic or partition, kPermissionDenied, and
/// kUnavailable for all other error codes.
/// With `read_committed`, the latest offset is the last stable offset.
void list_offsets(Client&, std::vector<OffsetQuery>,
                  base::Function<void(std::vector<base::Result<ListedOffset>>)> done,
                  bool read_committed = false);

/// Selects the offsets to look up in addition to the end.
struct BoundsQuery {
    bool start = true;
    bool local_start = false;  // needs brokers with tiered storage
    bool stable = false;
    std::vector<base::TimestampMs> times = {};
};

/// Offsets of one partition. They are valid only if `error` is OK.
struct Bounds {
    base::Offset start = 0;
    base::Offset local_start = 0;  // the first on the leader's disk
    base::Offset stable = 0;       // the last stable offset
    base::Offset end = 0;          // the high watermark
    /// For each time of the query: the first record from then on, or else `end`.
    std::vector<base::Offset> at_times = {};
    base::Status error = {};
};
using BoundsByPartition = std::map<TopicPartition, Bounds>;

struct Leader {
    base::BrokerId id;
    /// With the epoch, a leader that the metadata has replaced can't report a stale end.
    base::LeaderEpoch epoch = -1;
};
using PartitionLeaders = std::map<TopicPartition, Leader>;

/// Sends one round of ListOffsets for each kind of offset, without retries. A partition that fails
/// is left out of the later rounds, so a leader that hangs costs one timeout.
void find_bounds(SendCall, PartitionLeaders, const BoundsQuery&,
                 base::Function<void(BoundsByPartition)> done);

}  // namespace kafka_client

#pragma once
#include <string>
#include <vector>

#include "base/function.h"
#include "base/ids.h"
#include "base/time.h"
#include "kafka_client/cluster.h"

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

}  // namespace kafka_client

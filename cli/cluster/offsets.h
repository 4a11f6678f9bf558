#pragma once
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/partition_leaders.h"
#include "cli/cluster/position.h"
#include "common/base/ids.h"
#include "common/base/status.h"

namespace cli {

using Topic = kafka::MetadataResponse::MetadataResponseTopic;
using PartitionOffsets = std::map<base::PartitionIndex, base::Offset>;
using kafka_client::TopicOffsets;

struct OffsetQuery {
    std::set<TopicPartition> partitions;
    std::vector<Position> positions{};
    bool read_committed = false;  // partitions end at their last stable offset
    /// Bounds the delay that an unresponsive leader causes for the others.
    std::chrono::milliseconds leader_timeout{2000};
    bool with_local_start = false;  // needs brokers with tiered storage
};

struct ResolvedOffsets {
    OffsetRange range;
    base::Offset high_watermark = 0;    // above range.end while a transaction is open
    std::vector<base::Offset> offsets;  // one for each position of the query, within `range`
    base::Offset local_start = 0;       // the first on disk; range.start unless it was queried
};

/// Each partition of the query is in one of the two maps.
struct OffsetListing {
    std::map<TopicPartition, ResolvedOffsets> resolved;
    PartitionErrors errors;
};

/// The offsets of the query's first position.
TopicOffsets first_offsets(const OffsetListing& listing);

/// Makes one attempt per leader.
base::Result<OffsetListing> list_offsets_once(KafkaClient&, const OffsetQuery&);
/// For display: retries briefly where a leader failed, and doesn't wait for offline partitions.
base::Result<OffsetListing> list_available_offsets(KafkaClient&, OffsetQuery);
/// Retries until `errors` is empty. kDeadlineExceeded names the partitions that are missing.
base::Result<OffsetListing> list_all_offsets(KafkaClient&, OffsetQuery);

/// list_all_offsets() for one topic and one position.
base::Result<PartitionOffsets> find_offsets(KafkaClient& client, const std::string& topic,
                                            const std::vector<base::PartitionIndex>& partitions,
                                            Position position);

std::vector<base::PartitionIndex> all_partitions(const Topic& topic);
/// The kNotFound error for a topic with `count` partitions.
base::Status no_such_partition(const std::string& topic, base::PartitionIndex index, int64_t count);
/// The partitions `indexes` of each topic, or all if that is empty. kNotFound: a topic lacks one.
base::Result<std::set<TopicPartition>> select_partitions(
    const std::vector<Topic>& topics, const std::vector<base::PartitionIndex>& indexes = {});
/// kNotFound: one of them doesn't exist.
base::Result<std::vector<Topic>> find_topics(KafkaClient&, const std::vector<std::string>& names);
/// Omits topics that don't exist.
base::Result<std::vector<Topic>> existing_topics(KafkaClient&, const std::set<std::string>& names);
PartitionErrors offline_partitions(const std::vector<Topic>& topics);

}  // namespace cli

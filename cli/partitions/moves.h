#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/kafka/messages/metadata.h"

namespace cli {

/// Where a partition is to be: its replicas, the preferred leader first.
struct Move {
    std::string topic;
    int32_t partition = 0;
    std::vector<int32_t> to;

    bool operator==(const Move&) const = default;
};
using Moves = std::vector<Move>;

/// "orders:3". kInvalidArgument if it is none.
base::Result<std::pair<std::string, int32_t>> parse_partition(const std::string& text);
/// The inverse of parse_partition().
std::string format_partition(const std::string& topic, int32_t partition);

/// The JSON of kafka-reassign-partitions. kInvalidArgument: what is wrong with it.
base::Result<Moves> parse_plan(const std::string& json);
std::string plan_text(const Moves&);

/// Everything that lies on `broker`, to those of the other brokers in service that have the fewest
/// replicas: of racks first that the partition isn't on yet. `metadata` is of all topics.
/// kFailedPrecondition: no broker is left for a partition.
base::Result<Moves> drained(int32_t broker, const kafka::MetadataResponse& metadata);

/// Gives each partition of `topic` that many replicas. New ones are placed as by drained().
/// Replicas that are out of sync are removed first, and the preferred leader last.
/// kFailedPrecondition: too few brokers are in service, or a partition has no leader.
base::Result<Moves> with_replication_factor(
    const kafka::MetadataResponse::MetadataResponseTopic& topic, size_t factor,
    const kafka::MetadataResponse& metadata);

/// What is throttled while partitions move, as leader. and follower.replication.throttled.replicas
/// have it, by topic: whoever has a replica already sends, whoever gets one receives.
struct Throttled {
    std::set<std::string> leaders, followers;  // PARTITION:BROKER
};
std::map<std::string, Throttled> throttled_replicas(const Moves&, const kafka::MetadataResponse&);
/// Brokers that such a move goes from or to.
std::set<int32_t> concerned(const Moves&, const kafka::MetadataResponse&);

/// Bytes by partition.
using PartitionBytes = std::map<std::pair<std::string, int32_t>, int64_t>;
/// Bytes that each broker gets by such moves of partitions that hold so much.
std::map<int32_t, int64_t> bytes_to_come(const Moves&, const kafka::MetadataResponse&,
                                         const PartitionBytes&);

}  // namespace cli

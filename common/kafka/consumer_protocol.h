#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"

/// The payloads that consumers exchange in the classic group protocol. They are opaque to the
/// coordinator, and must be readable by all versions of Kafka's clients. To parse an assignment,
/// use assigned_partitions() in consumer_assignment.h.
namespace kafka {

using TopicPartitions = std::vector<std::pair<std::string, base::PartitionIndex>>;

/// Encodes the subscription that a member sends in JoinGroup.
base::Bytes subscription(const std::vector<std::string>& topics);
/// The topics of a subscription of any version; nullopt if it is malformed.
std::optional<std::vector<std::string>> read_subscription(base::View);
/// Encodes the assignment that the group's leader gives to a member.
base::Bytes assignment(const TopicPartitions&);

/// Assigns partitions like Kafka's RangeAssignor: each subscriber of a topic gets a contiguous
/// range, and the first ones get one more if the partitions don't divide evenly. `topics` maps each
/// member to its subscription, and `counts` each topic to its partition count.
std::map<std::string, TopicPartitions> assign_ranges(
    const std::map<std::string, std::vector<std::string>>& topics,
    const std::map<std::string, int32_t>& counts);

}  // namespace kafka

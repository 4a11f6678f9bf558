// The tasks and internal topics that follow from a topology and the cluster's topics.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/kafka/messages/streams_group_heartbeat.h"
#include "services/groups/cluster.h"

namespace groups::streams {

using Status = kafka::StreamsGroupHeartbeatResponse::Status;
using StatusCode = kafka::StreamsGroupHeartbeatResponse::StatusCode;
using PartitionCounts = std::map<std::string, int32_t, std::less<>>;

struct Layout {
    /// Why no task can be assigned. It is unset if the group is ready.
    std::optional<Status> problem;
    /// The counts that all topics have or need. It is empty if they can't be determined.
    PartitionCounts partitions;
    /// The tasks in the active role. Both are empty if there is a problem.
    PartitionSet stateful, stateless;
    std::vector<kafka::StreamsTopicInfo> missing_topics;
};

/// The topology must have passed topology_error().
Layout layout_of(const kafka::StreamsTopology&, const Cluster&);

/// Says why the topology is invalid, whichever topics exist.
std::optional<std::string> topology_error(const kafka::StreamsTopology&);

std::set<std::string_view> all_topics(const kafka::StreamsTopology&);

}  // namespace groups::streams

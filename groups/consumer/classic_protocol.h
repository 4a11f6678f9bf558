// The payloads of the classic protocol, which a consumer group has to read and write for its
// classic members.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "groups/cluster.h"
#include "groups/partition_set.h"

namespace groups::consumer {

struct ClassicSubscription {
    std::vector<std::string> topics;  // ascending, without duplicates
    PartitionSet owned;
    std::optional<std::string> rack_id;
};

struct ClassicAssignment {
    PartitionSet partitions;
    bool has_user_data = false;
};

/// Both return nullopt if the bytes are malformed, and leave out partitions that don't exist.
std::optional<ClassicSubscription> parse_subscription(base::View, const Cluster&);
std::optional<ClassicAssignment> parse_assignment(base::View, const Cluster&);

base::Bytes encode_assignment(const PartitionSet&, const Cluster&);

}  // namespace groups::consumer

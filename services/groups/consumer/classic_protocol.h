// The payloads of the classic protocol, which a consumer group has to read and write for its
// classic members.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "services/groups/cluster.h"
#include "services/groups/consumer_records.h"
#include "services/groups/partition_set.h"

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

/// In the version of the member's subscription, if it is a classic one.
base::Bytes encode_assignment(const PartitionSet&, const MemberMetadata&, const Cluster&);

}  // namespace groups::consumer

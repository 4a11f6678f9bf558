// The records of share groups in __consumer_offsets, in Kafka's formats.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/status.h"
#include "services/groups/consumer_records.h"

namespace groups::share {

/// Type 15: the partitions for which share coordinators have, or may have, state.
struct StatePartitions {
    PartitionSet initializing;
    PartitionSet initialized;
    std::vector<base::TopicId> deleting;         // ascending
    std::map<base::TopicId, std::string> names;  // of exactly the topics above

    bool operator==(const StatePartitions&) const = default;
};

struct ShareRecord {
    /// Types 10 to 14 store a part of what types 5, 3, 6, 7 and 8 store for a consumer group. The
    /// other fields have their defaults. Nullopt is a tombstone.
    using Value = std::variant<consumer::ConsumerRecord::Value, std::optional<StatePartitions>>;

    std::string group;
    std::string name;  // the member id; empty for types 11, 12 and 15
    Value value;

    bool is_tombstone() const;
    bool operator==(const ShareRecord&) const = default;
};

Record to_record(const ShareRecord&);
inline bool is_share_record(int16_t type) { return type >= 10 && type <= 15; }
/// `key` is without its type.
base::Result<ShareRecord> parse_record(int16_t type, base::View key,
                                       std::optional<base::View> value);

}  // namespace groups::share

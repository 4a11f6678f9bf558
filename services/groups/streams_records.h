// The records of streams groups in __consumer_offsets, in Kafka's formats.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "common/base/status.h"
#include "common/kafka/messages/streams_common.h"
#include "services/groups/consumer_records.h"

namespace groups::streams {

struct StreamsRecord {
    /// Types 17 and 19 to 22 store what types 3 and 5 to 8 store for a consumer group, with tasks
    /// for partitions. Type 23 is the topology. Nullopt is a tombstone.
    using Value =
        std::variant<consumer::ConsumerRecord::Value, std::optional<kafka::StreamsTopology>>;

    std::string group;
    std::string name;  // the member id; empty for types 17, 20 and 23
    Value value;

    bool is_tombstone() const;
    bool operator==(const StreamsRecord&) const = default;
};

Record to_record(const StreamsRecord&);
inline bool is_streams_record(int16_t type) { return type == 17 || (type >= 19 && type <= 23); }
/// `key` is without its type.
base::Result<StreamsRecord> parse_record(int16_t type, base::View key,
                                         std::optional<base::View> value);

}  // namespace groups::streams

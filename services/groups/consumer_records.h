// The records of groups of the consumer protocol in __consumer_offsets, in Kafka's formats.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/base/status.h"
#include "common/kafka/messages/streams_common.h"
#include "services/groups/effects.h"
#include "services/groups/partition_set.h"

namespace groups::consumer {

/// Type 3.
struct GroupEpoch {
    int32_t epoch = 1;
    int64_t metadata_hash = 0;

    bool operator==(const GroupEpoch&) const = default;
};

/// Type 4, which only Kafka 4.0 writes. Its content is ignored.
struct PartitionMetadata {
    bool operator==(const PartitionMetadata&) const = default;
};

/// Type 5, by member id.
struct MemberMetadata {
    struct Classic {
        int32_t session_timeout_ms = 0;
        std::vector<kafka::JoinGroupRequest::JoinGroupRequestProtocol> protocols;

        bool operator==(const Classic&) const = default;
    };
    struct Streams {
        int32_t topology_epoch = 0;
        std::string process_id;
        std::optional<kafka::StreamsEndpoint> endpoint;
        std::vector<kafka::StreamsKeyValue> client_tags;

        bool operator==(const Streams&) const = default;
    };

    std::optional<std::string> instance_id;
    std::optional<std::string> rack_id;
    std::string client_id;
    std::string client_host;
    std::vector<std::string> topics;  // ascending, without duplicates
    std::string pattern;              // empty: none
    int32_t rebalance_timeout_ms = -1;
    std::optional<std::string> assignor;
    std::optional<Classic> classic;  // set if it uses the classic protocol
    std::optional<Streams> streams;  // set in a streams group

    bool operator==(const MemberMetadata&) const = default;
};

/// Type 6.
struct TargetEpoch {
    int32_t epoch = 1;
    base::TimestampMs timestamp = 0;  // when the target was computed; 0: never

    bool operator==(const TargetEpoch&) const = default;
};

/// Type 7, by member id.
struct Target {
    PartitionSet partitions;

    bool operator==(const Target&) const = default;
};

/// A later version may write other values.
enum class MemberState : int8_t { stable = 0, unrevoked = 1, unreleased = 2 };

/// Partitions that a member holds.
struct Holdings {
    PartitionSet partitions;
    std::vector<int32_t> epochs;  // for each partition, the epoch in which it was assigned

    /// Nullopt if the partition is not among them.
    std::optional<int32_t> epoch_of(const base::TopicPartition&) const;
    /// The partition must not be among them.
    void add(const base::TopicPartition&, int32_t epoch);

    bool operator==(const Holdings&) const = default;
};

/// Type 8, by member id.
struct CurrentAssignment {
    int32_t epoch = 0;  // -2: a static member that has left temporarily
    int32_t previous_epoch = -1;
    MemberState state = MemberState::stable;
    Holdings assigned;
    Holdings revoking;

    bool operator==(const CurrentAssignment&) const = default;
};

/// Type 16, by pattern.
struct ResolvedPattern {
    std::vector<std::string> topics;  // ascending, without duplicates
    int64_t version = 0;              // of the metadata
    base::TimestampMs timestamp = 0;

    bool operator==(const ResolvedPattern&) const = default;
};

struct ConsumerRecord {
    /// The alternative is the record's type; nullopt is a tombstone.
    using Value = std::variant<std::optional<GroupEpoch>, std::optional<PartitionMetadata>,
                               std::optional<MemberMetadata>, std::optional<TargetEpoch>,
                               std::optional<Target>, std::optional<CurrentAssignment>,
                               std::optional<ResolvedPattern>>;

    std::string group;
    std::string name;  // the member id or the pattern; empty for types 3, 4 and 6
    Value value;

    bool is_tombstone() const {
        return std::visit([](const auto& v) { return !v.has_value(); }, value);
    }
    bool operator==(const ConsumerRecord&) const = default;
};

Record to_record(const ConsumerRecord&);
bool is_consumer_record(int16_t type);
/// `key` is without its type.
base::Result<ConsumerRecord> parse_record(int16_t type, base::View key,
                                          std::optional<base::View> value);

}  // namespace groups::consumer

// Structs that several APIs have in common. Their fields are the same in all versions of those
// APIs; an API that adds a field gets a struct of its own.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// The result for one partition.
struct PartitionError {
    int32_t partition_index = 0;
    ErrorCode error_code = ErrorCode::none;

    static void fields(auto& m, auto& f) {
        f("partition_index", m.partition_index);
        f("error_code", m.error_code);
    }
    bool operator==(const PartitionError&) const = default;
};

/// Some partitions of one topic.
struct TopicPartitionIndexes {
    std::string name;
    std::vector<int32_t> partition_indexes;

    static void fields(auto& m, auto& f) {
        f("name", m.name);
        f("partition_indexes", m.partition_indexes);
    }
    bool operator==(const TopicPartitionIndexes&) const = default;
};

/// The same, in the APIs where Kafka gives the fields these names.
struct TopicPartitionList {
    std::string topic;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("topic", m.topic);
        f("partitions", m.partitions);
    }
    bool operator==(const TopicPartitionList&) const = default;
};

/// The current leader of a partition, for a client that is redirected to it (KIP-951).
struct LeaderIdAndEpoch {
    int32_t leader_id = -1;
    int32_t leader_epoch = -1;

    static void fields(auto& m, auto& f) {
        f("leader_id", m.leader_id);
        f("leader_epoch", m.leader_epoch);
    }
    bool operator==(const LeaderIdAndEpoch&) const = default;
};

/// That leader's address.
struct NodeEndpoint {
    int32_t node_id = 0;
    std::string host;
    int32_t port = 0;
    std::optional<std::string> rack;

    static void fields(auto& m, auto& f) {
        f("node_id", m.node_id);
        f("host", m.host);
        f("port", m.port);
        f("rack", m.rack);
    }
    bool operator==(const NodeEndpoint&) const = default;
};

struct ControllerListener {
    std::string name;
    std::string host;
    uint16_t port = 0;

    static void fields(auto& m, auto& f) {
        f("name", m.name);
        f("host", m.host);
        f("port", m.port);
    }
    bool operator==(const ControllerListener&) const = default;
};

struct ConfigValue {
    std::string name;
    std::optional<std::string> value = "";

    static void fields(auto& m, auto& f) {
        f("name", m.name);
        f("value", m.value);
    }
    bool operator==(const ConfigValue&) const = default;
};

struct AlterConfigsResourceResponse {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = "";
    // 2: topic, 4: broker, 8: broker logger, 16: client metrics, 32: group
    int8_t resource_type = 0;
    std::string resource_name;

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("resource_type", m.resource_type);
        f("resource_name", m.resource_name);
    }
    bool operator==(const AlterConfigsResourceResponse&) const = default;
};

/// One of the names that identify the subject of a quota.
struct QuotaEntityPart {
    std::string entity_type;                      // user, client-id or ip
    std::optional<std::string> entity_name = "";  // null: the default

    static void fields(auto& m, auto& f) {
        f("entity_type", m.entity_type);
        f("entity_name", m.entity_name);
    }
    bool operator==(const QuotaEntityPart&) const = default;
};

/// An owner or renewer of a delegation token.
struct TokenPrincipal {
    std::string principal_type;
    std::string principal_name;

    static void fields(auto& m, auto& f) {
        f("principal_type", m.principal_type);
        f("principal_name", m.principal_name);
    }
    bool operator==(const TokenPrincipal&) const = default;
};

/// Some partitions of one topic, which is named by its id.
struct TopicIdPartitions {
    base::Uuid topic_id;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partitions", m.partitions);
    }
    bool operator==(const TopicIdPartitions&) const = default;
};

/// A member's partitions in a consumer group (KIP-848) or a share group (KIP-932).
struct MemberAssignment {
    std::vector<TopicIdPartitions> topic_partitions;

    static void fields(auto& m, auto& f) { f("topic_partitions", m.topic_partitions); }
    bool operator==(const MemberAssignment&) const = default;
};

}  // namespace kafka

// Structs that several APIs of consumer groups and share groups have in common.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Some partitions of one topic, with both its id and its name.
struct DescribedTopicPartitions {
    base::Uuid topic_id;
    std::string topic_name;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("topic_name", m.topic_name);
        f("partitions", m.partitions);
    }
    bool operator==(const DescribedTopicPartitions&) const = default;
};

/// A member's partitions, in a description of its group.
struct DescribedAssignment {
    std::vector<DescribedTopicPartitions> topic_partitions;

    static void fields(auto& m, auto& f) { f("topic_partitions", m.topic_partitions); }
    bool operator==(const DescribedAssignment&) const = default;
};

/// The outcome of a range of acquired records, both ends included.
struct AcknowledgementBatch {
    int64_t first_offset = 0;
    int64_t last_offset = 0;
    // one for all offsets, or one for each; 0: gap, 1: accept, 2: release, 3: reject, 4: renew
    std::vector<int8_t> acknowledge_types;

    static void fields(auto& m, auto& f) {
        f("first_offset", m.first_offset);
        f("last_offset", m.last_offset);
        f("acknowledge_types", m.acknowledge_types);
    }
    bool operator==(const AcknowledgementBatch&) const = default;
};

struct ShareStatePartitionResult {
    int32_t partition = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;

    static void fields(auto& m, auto& f) {
        f("partition", m.partition);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
    }
    bool operator==(const ShareStatePartitionResult&) const = default;
};

/// The results for the share partitions of one topic.
struct ShareStateResult {
    base::Uuid topic_id;
    std::vector<ShareStatePartitionResult> partitions;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partitions", m.partitions);
    }
    bool operator==(const ShareStateResult&) const = default;
};

struct ShareStatePartition {
    int32_t partition = 0;
    int32_t leader_epoch = 0;

    static void fields(auto& m, auto& f) {
        f("partition", m.partition);
        f("leader_epoch", m.leader_epoch);
    }
    bool operator==(const ShareStatePartition&) const = default;
};

/// The share partitions of one topic that are read.
struct ShareStateTopic {
    base::Uuid topic_id;
    std::vector<ShareStatePartition> partitions;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partitions", m.partitions);
    }
    bool operator==(const ShareStateTopic&) const = default;
};

/// A range of records in the same state, both ends included.
struct ShareStateBatch {
    int64_t first_offset = 0;
    int64_t last_offset = 0;
    // 0: available, 2: acknowledged, 3: archiving, 4: archived
    int8_t delivery_state = 0;
    int16_t delivery_count = 0;

    static void fields(auto& m, auto& f) {
        f("first_offset", m.first_offset);
        f("last_offset", m.last_offset);
        f("delivery_state", m.delivery_state);
        f("delivery_count", m.delivery_count);
    }
    bool operator==(const ShareStateBatch&) const = default;
};

}  // namespace kafka

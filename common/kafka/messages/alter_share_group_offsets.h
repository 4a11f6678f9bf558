#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Sets the start offsets of a share group that has no members.
struct AlterShareGroupOffsetsRequest {
    static constexpr Api api = api_of(ApiKey::alter_share_group_offsets);

    struct Partition {
        int32_t partition_index = 0;
        int64_t start_offset = 0;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("start_offset", m.start_offset);
        }
        bool operator==(const Partition&) const = default;
    };

    struct Topic {
        std::string topic_name;
        std::vector<Partition> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_name", m.topic_name);
            f("partitions", m.partitions);
        }
        bool operator==(const Topic&) const = default;
    };

    std::string group_id;
    std::vector<Topic> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const AlterShareGroupOffsetsRequest&) const = default;
};

struct AlterShareGroupOffsetsResponse {
    static constexpr Api api = api_of(ApiKey::alter_share_group_offsets);

    struct Partition {
        int32_t partition_index = 0;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
        }
        bool operator==(const Partition&) const = default;
    };

    struct Topic {
        std::string topic_name;
        base::Uuid topic_id;
        std::vector<Partition> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_name", m.topic_name);
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const Topic&) const = default;
    };

    int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::vector<Topic> responses;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("responses", m.responses);
    }
    bool operator==(const AlterShareGroupOffsetsResponse&) const = default;
};

}  // namespace kafka

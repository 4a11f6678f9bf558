#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Shows the start offsets and the lag of share groups. No topics (null): all.
struct DescribeShareGroupOffsetsRequest {
    static constexpr Api api = api_of(ApiKey::describe_share_group_offsets);

    struct Topic {
        std::string topic_name;
        std::vector<int32_t> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_name", m.topic_name);
            f("partitions", m.partitions);
        }
        bool operator==(const Topic&) const = default;
    };

    struct Group {
        std::string group_id;
        std::optional<std::vector<Topic>> topics = std::vector<Topic>{};

        static void fields(auto& m, auto& f) {
            f("group_id", m.group_id);
            f("topics", m.topics);
        }
        bool operator==(const Group&) const = default;
    };

    std::vector<Group> groups;

    static void fields(auto& m, auto& f) { f("groups", m.groups); }
    bool operator==(const DescribeShareGroupOffsetsRequest&) const = default;
};

struct DescribeShareGroupOffsetsResponse {
    static constexpr Api api = api_of(ApiKey::describe_share_group_offsets);

    struct Partition {
        int32_t partition_index = 0;
        int64_t start_offset = 0;
        int32_t leader_epoch = 0;
        int64_t lag = -1;  // -1: unknown
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        std::string blocked_by = {};  // specific to Moldau: see BlockedQueue::cause

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("start_offset", m.start_offset);
            f("leader_epoch", m.leader_epoch);
            f("lag", m.lag, since(1));
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f.tag(10'000, "blocked_by", m.blocked_by, since(1));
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

    struct Group {
        std::string group_id;
        std::vector<Topic> topics;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;

        static void fields(auto& m, auto& f) {
            f("group_id", m.group_id);
            f("topics", m.topics);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
        }
        bool operator==(const Group&) const = default;
    };

    int32_t throttle_time_ms = 0;
    std::vector<Group> groups;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("groups", m.groups);
    }
    bool operator==(const DescribeShareGroupOffsetsResponse&) const = default;
};

}  // namespace kafka

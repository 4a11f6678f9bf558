// Moldau's own APIs for the topics that were deleted, but not erased yet.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Undeletes or erases a deleted topic. Repeating an undeletion that succeeded is no error.
struct AlterDeletedTopicRequest {
    static constexpr Api api = api_of(ApiKey::alter_deleted_topic);

    enum class Action : int8_t { undelete = 0, erase = 1 };

    Action action = Action::undelete;
    base::Uuid topic_id;
    std::string name;  // that an undeleted topic is to have
    bool validate_only = false;
    int32_t timeout_ms = 0;

    static void fields(auto& m, auto& f) {
        f("action", m.action);
        f("topic_id", m.topic_id);
        f("name", m.name);
        f("validate_only", m.validate_only);
        f("timeout_ms", m.timeout_ms);
    }
    bool operator==(const AlterDeletedTopicRequest&) const = default;
};

struct AlterDeletedTopicResponse {
    static constexpr Api api = api_of(ApiKey::alter_deleted_topic);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
    }
    bool operator==(const AlterDeletedTopicResponse&) const = default;
};

struct DescribeDeletedTopicsRequest {
    static constexpr Api api = api_of(ApiKey::describe_deleted_topics);

    std::optional<std::string> name;  // null: all

    static void fields(auto& m, auto& f) { f("name", m.name); }
    bool operator==(const DescribeDeletedTopicsRequest&) const = default;
};

struct DescribeDeletedTopicsResponse {
    static constexpr Api api = api_of(ApiKey::describe_deleted_topics);

    struct Topic {
        std::string name;
        base::Uuid topic_id;
        int32_t partitions = 0;
        int64_t deleted_ms = 0;
        int64_t expires_ms = 0;
        /// Those whose in-sync replicas have all lost their disks, or were unregistered.
        std::vector<int32_t> lost_partitions;
        /// The age at which its records expire, or -1 if they don't, or the controller does not
        /// say.
        int64_t record_retention_ms = -1;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
            f("deleted_ms", m.deleted_ms);
            f("expires_ms", m.expires_ms);
            f("lost_partitions", m.lost_partitions);
            f.tag(0, "record_retention_ms", m.record_retention_ms, always, -1);
        }
        bool operator==(const Topic&) const = default;
    };

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    int64_t retention_ms = 0;   // 0: this cluster keeps no deleted topics
    std::vector<Topic> topics;  // the oldest deletion first

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("retention_ms", m.retention_ms);
        f("topics", m.topics);
    }
    bool operator==(const DescribeDeletedTopicsResponse&) const = default;
};

}  // namespace kafka

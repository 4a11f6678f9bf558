#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Deletes the state of some topics in a share group that has no members.
struct DeleteShareGroupOffsetsRequest {
    static constexpr Api api = api_of(ApiKey::delete_share_group_offsets);

    struct Topic {
        std::string topic_name;

        static void fields(auto& m, auto& f) { f("topic_name", m.topic_name); }
        bool operator==(const Topic&) const = default;
    };

    std::string group_id;
    std::vector<Topic> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const DeleteShareGroupOffsetsRequest&) const = default;
};

struct DeleteShareGroupOffsetsResponse {
    static constexpr Api api = api_of(ApiKey::delete_share_group_offsets);

    struct Topic {
        std::string topic_name;
        base::Uuid topic_id;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;

        static void fields(auto& m, auto& f) {
            f("topic_name", m.topic_name);
            f("topic_id", m.topic_id);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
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
    bool operator==(const DeleteShareGroupOffsetsResponse&) const = default;
};

}  // namespace kafka

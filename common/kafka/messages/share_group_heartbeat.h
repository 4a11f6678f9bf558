#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Joins, stays in or leaves a share group (KIP-932). Null: unchanged.
struct ShareGroupHeartbeatRequest {
    static constexpr Api api = api_of(ApiKey::share_group_heartbeat);

    std::string group_id;
    std::string member_id;
    int32_t member_epoch = 0;  // 0: join, -1: leave
    std::optional<std::string> rack_id;
    std::optional<std::vector<std::string>> subscribed_topic_names;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("member_id", m.member_id);
        f("member_epoch", m.member_epoch);
        f("rack_id", m.rack_id);
        f("subscribed_topic_names", m.subscribed_topic_names);
    }
    bool operator==(const ShareGroupHeartbeatRequest&) const = default;
};

struct ShareGroupHeartbeatResponse {
    static constexpr Api api = api_of(ApiKey::share_group_heartbeat);

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::optional<std::string> member_id;
    int32_t member_epoch = 0;
    int32_t heartbeat_interval_ms = 0;
    std::optional<MemberAssignment> assignment;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("member_id", m.member_id);
        f("member_epoch", m.member_epoch);
        f("heartbeat_interval_ms", m.heartbeat_interval_ms);
        f("assignment", m.assignment);
    }
    bool operator==(const ShareGroupHeartbeatResponse&) const = default;
};

}  // namespace kafka

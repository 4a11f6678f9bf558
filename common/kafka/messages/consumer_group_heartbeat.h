#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Joins, stays in or leaves a group of the consumer protocol (KIP-848). Null and -1: unchanged.
struct ConsumerGroupHeartbeatRequest {
    static constexpr Api api = api_of(ApiKey::consumer_group_heartbeat);

    std::string group_id;
    std::string member_id;
    int32_t member_epoch = 0;  // 0: join, -1: leave, -2: leave temporarily
    std::optional<std::string> instance_id;
    std::optional<std::string> rack_id;
    int32_t rebalance_timeout_ms = -1;
    std::optional<std::vector<std::string>> subscribed_topic_names;
    std::optional<std::string> subscribed_topic_regex;
    std::optional<std::string> server_assignor;
    std::optional<std::vector<TopicIdPartitions>> topic_partitions;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("member_id", m.member_id);
        f("member_epoch", m.member_epoch);
        f("instance_id", m.instance_id);
        f("rack_id", m.rack_id);
        f("rebalance_timeout_ms", m.rebalance_timeout_ms);
        f("subscribed_topic_names", m.subscribed_topic_names);
        f("subscribed_topic_regex", m.subscribed_topic_regex, since(1));
        f("server_assignor", m.server_assignor);
        f("topic_partitions", m.topic_partitions);
    }
    bool operator==(const ConsumerGroupHeartbeatRequest&) const = default;
};

struct ConsumerGroupHeartbeatResponse {
    static constexpr Api api = api_of(ApiKey::consumer_group_heartbeat);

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
    bool operator==(const ConsumerGroupHeartbeatResponse&) const = default;
};

}  // namespace kafka

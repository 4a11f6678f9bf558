#pragma once
#include <cstdint>
#include <string_view>

/// The group members that brokers run for gRPC clients. In the consumer and share protocols the
/// coordinator chooses the session timeout, so it recognizes these members by their ids.
namespace kafka {

/// No Kafka client generates an id with a colon.
inline constexpr std::string_view grpc_member_prefix = "grpc:";
/// They send a heartbeat at least every two seconds, whatever the group's interval.
inline constexpr int32_t grpc_session_timeout_ms = 10'000;

constexpr bool is_grpc_member(std::string_view member_id) {
    return member_id.starts_with(grpc_member_prefix);
}

}  // namespace kafka

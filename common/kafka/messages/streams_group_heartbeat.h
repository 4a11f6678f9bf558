#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/streams_common.h"

namespace kafka {

/// Joins, stays in or leaves a streams group. Null and -1: unchanged.
struct StreamsGroupHeartbeatRequest {
    static constexpr Api api = api_of(ApiKey::streams_group_heartbeat);

    std::string group_id;
    std::string member_id;
    int32_t member_epoch = 0;  // 0: join, -1: leave, -2: leave temporarily
    int32_t endpoint_information_epoch = 0;
    std::optional<std::string> instance_id;
    std::optional<std::string> rack_id;
    int32_t rebalance_timeout_ms = -1;
    std::optional<StreamsTopology> topology;  // only in a join
    std::optional<std::vector<StreamsTaskIds>> active_tasks;
    std::optional<std::vector<StreamsTaskIds>> standby_tasks;
    std::optional<std::vector<StreamsTaskIds>> warmup_tasks;
    std::optional<std::string> process_id;
    std::optional<StreamsEndpoint> user_endpoint;
    std::optional<std::vector<StreamsKeyValue>> client_tags;
    std::optional<std::vector<StreamsTaskOffset>> task_offsets;
    std::optional<std::vector<StreamsTaskOffset>> task_end_offsets;
    bool shutdown_application = false;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("member_id", m.member_id);
        f("member_epoch", m.member_epoch);
        f("endpoint_information_epoch", m.endpoint_information_epoch);
        f("instance_id", m.instance_id);
        f("rack_id", m.rack_id);
        f("rebalance_timeout_ms", m.rebalance_timeout_ms);
        f("topology", m.topology);
        f("active_tasks", m.active_tasks);
        f("standby_tasks", m.standby_tasks);
        f("warmup_tasks", m.warmup_tasks);
        f("process_id", m.process_id);
        f("user_endpoint", m.user_endpoint);
        f("client_tags", m.client_tags);
        f("task_offsets", m.task_offsets);
        f("task_end_offsets", m.task_end_offsets);
        f("shutdown_application", m.shutdown_application);
    }
    bool operator==(const StreamsGroupHeartbeatRequest&) const = default;
};

struct StreamsGroupHeartbeatResponse {
    static constexpr Api api = api_of(ApiKey::streams_group_heartbeat);

    enum class StatusCode : int8_t {
        stale_topology = 0,
        missing_source_topics = 1,
        incorrectly_partitioned_topics = 2,
        missing_internal_topics = 3,
        shutdown_application = 4,
        assignment_delayed = 5,
    };

    struct Status {
        StatusCode status_code = StatusCode::stale_topology;
        std::string status_detail;

        static void fields(auto& m, auto& f) {
            f("status_code", m.status_code);
            f("status_detail", m.status_detail);
        }
        bool operator==(const Status&) const = default;
    };

    struct TopicPartition {
        std::string topic;
        std::vector<int32_t> partitions;

        static void fields(auto& m, auto& f) {
            f("topic", m.topic);
            f("partitions", m.partitions);
        }
        bool operator==(const TopicPartition&) const = default;
    };

    struct EndpointToPartitions {
        StreamsEndpoint user_endpoint;
        std::vector<TopicPartition> active_partitions;
        std::vector<TopicPartition> standby_partitions;

        static void fields(auto& m, auto& f) {
            f("user_endpoint", m.user_endpoint);
            f("active_partitions", m.active_partitions);
            f("standby_partitions", m.standby_partitions);
        }
        bool operator==(const EndpointToPartitions&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::string member_id;
    int32_t member_epoch = 0;
    int32_t heartbeat_interval_ms = 0;
    int32_t acceptable_recovery_lag_legacy = 0;
    int32_t task_offset_interval_ms = 0;
    int64_t acceptable_recovery_lag = -1;
    std::optional<std::vector<Status>> status = std::vector<Status>{};
    std::optional<std::vector<StreamsTaskIds>> active_tasks;
    std::optional<std::vector<StreamsTaskIds>> standby_tasks;
    std::optional<std::vector<StreamsTaskIds>> warmup_tasks;
    bool topology_description_required = false;
    int32_t endpoint_information_epoch = 0;
    std::optional<std::vector<EndpointToPartitions>> partitions_by_user_endpoint;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("member_id", m.member_id);
        f("member_epoch", m.member_epoch);
        f("heartbeat_interval_ms", m.heartbeat_interval_ms);
        f("acceptable_recovery_lag_legacy", m.acceptable_recovery_lag_legacy, until(0));
        f("task_offset_interval_ms", m.task_offset_interval_ms);
        f("acceptable_recovery_lag", m.acceptable_recovery_lag, since(1));
        f("status", m.status);
        f("active_tasks", m.active_tasks);
        f("standby_tasks", m.standby_tasks);
        f("warmup_tasks", m.warmup_tasks);
        f("topology_description_required", m.topology_description_required, since(1));
        f("endpoint_information_epoch", m.endpoint_information_epoch);
        f("partitions_by_user_endpoint", m.partitions_by_user_endpoint);
    }
    bool operator==(const StreamsGroupHeartbeatResponse&) const = default;
};

}  // namespace kafka

#pragma once
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Acknowledges records of a share group, and acquires more.
struct ShareFetchRequest {
    static constexpr Api api = api_of(ApiKey::share_fetch);

    struct FetchPartition {
        int32_t partition_index = 0;
        std::vector<AcknowledgementBatch> acknowledgement_batches;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("acknowledgement_batches", m.acknowledgement_batches);
        }
        bool operator==(const FetchPartition&) const = default;
    };

    struct FetchTopic {
        base::Uuid topic_id;
        std::vector<FetchPartition> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const FetchTopic&) const = default;
    };

    std::optional<std::string> group_id;
    std::optional<std::string> member_id = "";
    int32_t share_session_epoch = 0;  // 0: a new session, -1: its last request
    int32_t max_wait_ms = 0;
    int32_t min_bytes = 0;
    int32_t max_bytes = std::numeric_limits<int32_t>::max();
    int32_t max_records = 0;
    int32_t batch_size = 0;
    int8_t share_acquire_mode = 0;  // 0: whole batches, 1: at most max_records
    bool is_renew_ack = false;
    std::vector<FetchTopic> topics;
    std::vector<TopicIdPartitions> forgotten_topics_data;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("member_id", m.member_id);
        f("share_session_epoch", m.share_session_epoch);
        f("max_wait_ms", m.max_wait_ms);
        f("min_bytes", m.min_bytes);
        f("max_bytes", m.max_bytes);
        f("max_records", m.max_records);
        f("batch_size", m.batch_size);
        f("share_acquire_mode", m.share_acquire_mode, since(2));
        f("is_renew_ack", m.is_renew_ack, since(2));
        f("topics", m.topics);
        f("forgotten_topics_data", m.forgotten_topics_data);
    }
    bool operator==(const ShareFetchRequest&) const = default;
};

struct ShareFetchResponse {
    static constexpr Api api = api_of(ApiKey::share_fetch);

    struct AcquiredRecords {
        int64_t first_offset = 0;
        int64_t last_offset = 0;
        int16_t delivery_count = 0;

        static void fields(auto& m, auto& f) {
            f("first_offset", m.first_offset);
            f("last_offset", m.last_offset);
            f("delivery_count", m.delivery_count);
        }
        bool operator==(const AcquiredRecords&) const = default;
    };

    struct PartitionData {
        int32_t partition_index = 0;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        ErrorCode acknowledge_error_code = ErrorCode::none;
        std::optional<std::string> acknowledge_error_message;
        LeaderIdAndEpoch current_leader;
        std::optional<Records> records;
        std::vector<AcquiredRecords> acquired_records;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("acknowledge_error_code", m.acknowledge_error_code);
            f("acknowledge_error_message", m.acknowledge_error_message);
            f("current_leader", m.current_leader);
            f("records", m.records);
            f("acquired_records", m.acquired_records);
        }
        bool operator==(const PartitionData&) const = default;
    };

    struct ShareFetchableTopicResponse {
        base::Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const ShareFetchableTopicResponse&) const = default;
    };

    int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    int32_t acquisition_lock_timeout_ms = 0;
    std::vector<ShareFetchableTopicResponse> responses;
    std::vector<NodeEndpoint> node_endpoints;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("acquisition_lock_timeout_ms", m.acquisition_lock_timeout_ms);
        f("responses", m.responses);
        f("node_endpoints", m.node_endpoints);
    }
    bool operator==(const ShareFetchResponse&) const = default;
};

}  // namespace kafka

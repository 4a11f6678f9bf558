#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Acknowledges records that a member of a share group has acquired.
struct ShareAcknowledgeRequest {
    static constexpr Api api = api_of(ApiKey::share_acknowledge);

    struct AcknowledgePartition {
        int32_t partition_index = 0;
        std::vector<AcknowledgementBatch> acknowledgement_batches;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("acknowledgement_batches", m.acknowledgement_batches);
        }
        bool operator==(const AcknowledgePartition&) const = default;
    };

    struct AcknowledgeTopic {
        base::Uuid topic_id;
        std::vector<AcknowledgePartition> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const AcknowledgeTopic&) const = default;
    };

    std::optional<std::string> group_id;
    std::optional<std::string> member_id = "";
    int32_t share_session_epoch = 0;  // 0: a new session, -1: its last request
    bool is_renew_ack = false;
    std::vector<AcknowledgeTopic> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("member_id", m.member_id);
        f("share_session_epoch", m.share_session_epoch);
        f("is_renew_ack", m.is_renew_ack, since(2));
        f("topics", m.topics);
    }
    bool operator==(const ShareAcknowledgeRequest&) const = default;
};

struct ShareAcknowledgeResponse {
    static constexpr Api api = api_of(ApiKey::share_acknowledge);

    struct PartitionData {
        int32_t partition_index = 0;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        LeaderIdAndEpoch current_leader;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("current_leader", m.current_leader);
        }
        bool operator==(const PartitionData&) const = default;
    };

    struct ShareAcknowledgeTopicResponse {
        base::Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const ShareAcknowledgeTopicResponse&) const = default;
    };

    int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    int32_t acquisition_lock_timeout_ms = 0;
    std::vector<ShareAcknowledgeTopicResponse> responses;
    std::vector<NodeEndpoint> node_endpoints;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("acquisition_lock_timeout_ms", m.acquisition_lock_timeout_ms, since(2));
        f("responses", m.responses);
        f("node_endpoints", m.node_endpoints);
    }
    bool operator==(const ShareAcknowledgeResponse&) const = default;
};

}  // namespace kafka

#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Reads the start offsets and epochs of share partitions.
struct ReadShareGroupStateSummaryRequest {
    static constexpr Api api = api_of(ApiKey::read_share_group_state_summary);

    std::string group_id;
    std::vector<ShareStateTopic> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const ReadShareGroupStateSummaryRequest&) const = default;
};

struct ReadShareGroupStateSummaryResponse {
    static constexpr Api api = api_of(ApiKey::read_share_group_state_summary);

    struct PartitionResult {
        int32_t partition = 0;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        int32_t state_epoch = 0;
        int32_t leader_epoch = 0;
        int64_t start_offset = 0;
        int32_t delivery_complete_count = -1;  // -1: unknown

        static void fields(auto& m, auto& f) {
            f("partition", m.partition);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("state_epoch", m.state_epoch);
            f("leader_epoch", m.leader_epoch);
            f("start_offset", m.start_offset);
            f("delivery_complete_count", m.delivery_complete_count, since(1));
        }
        bool operator==(const PartitionResult&) const = default;
    };

    struct ReadStateSummaryResult {
        base::Uuid topic_id;
        std::vector<PartitionResult> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const ReadStateSummaryResult&) const = default;
    };

    std::vector<ReadStateSummaryResult> results;

    static void fields(auto& m, auto& f) { f("results", m.results); }
    bool operator==(const ReadShareGroupStateSummaryResponse&) const = default;
};

}  // namespace kafka

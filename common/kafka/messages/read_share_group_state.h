#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Reads the state of share partitions, and fences their earlier leaders.
struct ReadShareGroupStateRequest {
    static constexpr Api api = api_of(ApiKey::read_share_group_state);

    std::string group_id;
    std::vector<ShareStateTopic> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const ReadShareGroupStateRequest&) const = default;
};

struct ReadShareGroupStateResponse {
    static constexpr Api api = api_of(ApiKey::read_share_group_state);

    struct PartitionResult {
        int32_t partition = 0;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        int32_t state_epoch = 0;
        int64_t start_offset = 0;
        std::vector<ShareStateBatch> state_batches;

        static void fields(auto& m, auto& f) {
            f("partition", m.partition);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("state_epoch", m.state_epoch);
            f("start_offset", m.start_offset);
            f("state_batches", m.state_batches);
        }
        bool operator==(const PartitionResult&) const = default;
    };

    struct ReadStateResult {
        base::Uuid topic_id;
        std::vector<PartitionResult> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const ReadStateResult&) const = default;
    };

    std::vector<ReadStateResult> results;

    static void fields(auto& m, auto& f) { f("results", m.results); }
    bool operator==(const ReadShareGroupStateResponse&) const = default;
};

}  // namespace kafka

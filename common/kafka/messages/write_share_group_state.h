#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Updates the state of share partitions.
struct WriteShareGroupStateRequest {
    static constexpr Api api = api_of(ApiKey::write_share_group_state);

    struct PartitionData {
        int32_t partition = 0;
        int32_t state_epoch = 0;
        int32_t leader_epoch = 0;
        int64_t start_offset = 0;
        int32_t delivery_complete_count = -1;  // -1: unknown
        std::vector<ShareStateBatch> state_batches;

        static void fields(auto& m, auto& f) {
            f("partition", m.partition);
            f("state_epoch", m.state_epoch);
            f("leader_epoch", m.leader_epoch);
            f("start_offset", m.start_offset);
            f("delivery_complete_count", m.delivery_complete_count, since(1));
            f("state_batches", m.state_batches);
        }
        bool operator==(const PartitionData&) const = default;
    };

    struct WriteStateData {
        base::Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const WriteStateData&) const = default;
    };

    std::string group_id;
    std::vector<WriteStateData> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const WriteShareGroupStateRequest&) const = default;
};

struct WriteShareGroupStateResponse {
    static constexpr Api api = api_of(ApiKey::write_share_group_state);

    std::vector<ShareStateResult> results;

    static void fields(auto& m, auto& f) { f("results", m.results); }
    bool operator==(const WriteShareGroupStateResponse&) const = default;
};

}  // namespace kafka

#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Creates or resets the state of share partitions.
struct InitializeShareGroupStateRequest {
    static constexpr Api api = api_of(ApiKey::initialize_share_group_state);

    struct PartitionData {
        int32_t partition = 0;
        int32_t state_epoch = 0;
        int64_t start_offset = 0;

        static void fields(auto& m, auto& f) {
            f("partition", m.partition);
            f("state_epoch", m.state_epoch);
            f("start_offset", m.start_offset);
        }
        bool operator==(const PartitionData&) const = default;
    };

    struct InitializeStateData {
        base::Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const InitializeStateData&) const = default;
    };

    std::string group_id;
    std::vector<InitializeStateData> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const InitializeShareGroupStateRequest&) const = default;
};

struct InitializeShareGroupStateResponse {
    static constexpr Api api = api_of(ApiKey::initialize_share_group_state);

    std::vector<ShareStateResult> results;

    static void fields(auto& m, auto& f) { f("results", m.results); }
    bool operator==(const InitializeShareGroupStateResponse&) const = default;
};

}  // namespace kafka

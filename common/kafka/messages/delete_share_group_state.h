#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/group_common.h"

namespace kafka {

/// Deletes the state of share partitions.
struct DeleteShareGroupStateRequest {
    static constexpr Api api = api_of(ApiKey::delete_share_group_state);

    struct PartitionData {
        int32_t partition = 0;

        static void fields(auto& m, auto& f) { f("partition", m.partition); }
        bool operator==(const PartitionData&) const = default;
    };

    struct DeleteStateData {
        base::Uuid topic_id;
        std::vector<PartitionData> partitions;

        static void fields(auto& m, auto& f) {
            f("topic_id", m.topic_id);
            f("partitions", m.partitions);
        }
        bool operator==(const DeleteStateData&) const = default;
    };

    std::string group_id;
    std::vector<DeleteStateData> topics;

    static void fields(auto& m, auto& f) {
        f("group_id", m.group_id);
        f("topics", m.topics);
    }
    bool operator==(const DeleteShareGroupStateRequest&) const = default;
};

struct DeleteShareGroupStateResponse {
    static constexpr Api api = api_of(ApiKey::delete_share_group_state);

    std::vector<ShareStateResult> results;

    static void fields(auto& m, auto& f) { f("results", m.results); }
    bool operator==(const DeleteShareGroupStateResponse&) const = default;
};

}  // namespace kafka

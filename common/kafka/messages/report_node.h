#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/blocked_queue.h"
#include "common/kafka/messages/degradation.h"
#include "common/kafka/wire.h"

namespace kafka {

/// Reports a node's clock, its health and its static values of the shared options to the
/// controller. Specific to Moldau: only nodes send it.
struct ReportNodeRequest {
    static constexpr Api api = api_of(ApiKey::report_node);

    struct Option {
        std::string name;
        std::string value;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("value", m.value);
        }
        bool operator==(const Option&) const = default;
    };

    int32_t node_id = 0;
    base::Uuid disk;  // its incarnation as a member of the quorum
    bool is_broker = true;
    int64_t wall_clock_ms = 0;
    std::vector<Option> options;
    std::vector<Degradation> degradations;
    std::vector<BlockedQueue> blocked_queues = {};
    int64_t memory_limit_bytes = 0;  // 0 if it has none

    static void fields(auto& m, auto& f) {
        f("node_id", m.node_id);
        f("disk", m.disk);
        f("is_broker", m.is_broker);
        f("wall_clock_ms", m.wall_clock_ms);
        f("options", m.options);
        f("degradations", m.degradations);
        f("blocked_queues", m.blocked_queues);
        f.tag(0, "memory_limit_bytes", m.memory_limit_bytes, always);
    }
    bool operator==(const ReportNodeRequest&) const = default;
};

struct ReportNodeResponse {
    static constexpr Api api = api_of(ApiKey::report_node);

    ErrorCode error_code = ErrorCode::none;
    int64_t cluster_time_ms = 0;
    bool by_majority = false;  // otherwise too few have reported, and it is the earliest clock

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("cluster_time_ms", m.cluster_time_ms);
        f("by_majority", m.by_majority);
    }
    bool operator==(const ReportNodeResponse&) const = default;
};

}  // namespace kafka

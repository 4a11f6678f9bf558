#pragma once
#include <cstdint>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// Something that keeps a running node from doing its share of the work. Specific to Moldau.
/// common/kafka/degradations.h has the remedy for each cause, and its effect on readiness.
struct Degradation {
    static constexpr const char* slow_disk = "slow_disk";
    static constexpr const char* stalled_disk = "stalled_disk";
    static constexpr const char* stalled_event_loop = "stalled_event_loop";
    static constexpr const char* slow_network = "slow_network";
    static constexpr const char* unresponsive = "unresponsive";
    static constexpr const char* full_disk = "full_disk";
    static constexpr const char* no_descriptors = "no_descriptors";
    static constexpr const char* no_connections = "no_connections";
    static constexpr const char* low_memory = "low_memory";
    static constexpr const char* shared_address = "shared_address";
    static constexpr const char* failing_produces = "failing_produces";
    static constexpr const char* failing_fetches = "failing_fetches";
    static constexpr const char* foreign_node = "foreign_node";
    static constexpr const char* replaced_cluster = "replaced_cluster";

    int32_t node_id = 0;
    std::string cause;      // one of the above, or one that a newer node knows
    std::string directory;  // for a disk
    std::string message;    // as "slow disk under /data: syncs take 950 ms, on other brokers 4 ms"

    static void fields(auto& m, auto& f) {
        f("node_id", m.node_id);
        f("cause", m.cause);
        f("directory", m.directory);
        f("message", m.message);
    }
    bool operator==(const Degradation&) const = default;
};

}  // namespace kafka

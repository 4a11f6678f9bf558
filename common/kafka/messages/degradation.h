#pragma once
#include <cstdint>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// Something that keeps a running node from doing its share of the work. Specific to Moldau.
struct Degradation {
    static constexpr const char* slow_disk = "slow_disk";
    static constexpr const char* stalled_disk = "stalled_disk";
    static constexpr const char* stalled_event_loop = "stalled_event_loop";
    static constexpr const char* slow_network = "slow_network";
    static constexpr const char* unresponsive = "unresponsive";

    int32_t node_id = 0;
    std::string cause;      // one of the above, or one that a newer node knows
    std::string directory;  // for a disk
    std::string message;    // as "slow disk under /data: syncs take 950 ms, on other brokers 4 ms"

    /// Advice for the operator.
    std::string advice() const {
        if (cause == slow_disk || cause == stalled_disk)
            return "Check the disk for errors, other writers and I/O limits. The node returns to "
                   "its work by itself once the disk has recovered.";
        if (cause == slow_network)
            return "Check its links to the other brokers for packet loss, a wrong MTU and rate "
                   "limits. The node returns to its work by itself once they have recovered.";
        if (cause == unresponsive)
            return "Check whether its machine pauses, swaps or is short of CPU, and whether its "
                   "link goes down. The node returns to its work by itself once it has recovered.";
        return "Check the node's log, and whether a disk hangs or its machine is short of CPU or "
               "memory. Restart the node if it does not recover.";
    }

    static void fields(auto& m, auto& f) {
        f("node_id", m.node_id);
        f("cause", m.cause);
        f("directory", m.directory);
        f("message", m.message);
    }
    bool operator==(const Degradation&) const = default;
};

}  // namespace kafka

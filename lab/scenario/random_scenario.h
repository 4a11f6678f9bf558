#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "base/status.h"

namespace cli::trial {

/// A scenario that is left to chance.
struct Draw {
    /// By name: kill, slow-disk. "random": all that are possible there.
    std::vector<std::string> faults;
    /// Lines that it begins with: "acks 1", "transactions".
    std::vector<std::string> settings;
    double minutes = 0;  // that it has faults for; 0: each once
    uint64_t seed = 0;
    bool is_foreign = false;     // the lab does not start the brokers
    bool drops_packets = false;  // as Packets::can_drop() has it
    bool pauses = true;          // what runs the brokers can pause them
    /// Not so where controllers are nodes of their own, as in many a cluster of Apache Kafka.
    bool controller_is_broker = true;
};

/// Its text: first each fault once, in an order that the seed decides, and then any of them. What
/// is not possible there is left out, and the others stay as they are.
/// kInvalidArgument: there is no such fault.
base::Result<std::string> draw_scenario(const Draw&);

}  // namespace cli::trial

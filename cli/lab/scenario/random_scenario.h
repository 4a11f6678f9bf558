#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace lab {

/// The parameters of a randomly generated scenario.
struct RandomScenarioOptions {
    /// Fault names, such as kill or slow-disk. "random" means all that the cluster supports.
    std::vector<std::string> faults;
    /// The scenario's first lines, such as "acks 1" or "transactions".
    std::vector<std::string> settings;
    double minutes = 0;  // how long to inject faults; 0: each one once
    uint64_t seed = 0;
    bool is_external = false;    // the lab does not start the brokers
    bool drops_packets = false;  // see Packets::can_drop()
    bool pauses = true;          // the platform can pause brokers
    /// False if controllers are dedicated nodes, as in many Apache Kafka clusters.
    bool controller_is_broker = true;
};

/// Returns the text of a scenario: first each fault once, in an order that the seed determines,
/// then faults chosen at random. Unsupported faults are omitted without changing the others.
/// kInvalidArgument: unknown fault name.
base::Result<std::string> random_scenario(const RandomScenarioOptions&);

}  // namespace lab

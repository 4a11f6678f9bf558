#pragma once
#include <optional>
#include <string>

#include "tests/cluster_sim/cluster.h"

namespace cluster_sim {

using Violation = std::optional<std::string>;

/// Runs the cluster through its faults and until it has recovered, and checks invariants 1 to 5 and
/// 7 of docs/testing.md#invariants-of-a-cluster. With the defences off only safety is checked.
Violation run_and_check(Cluster&, Defences);

struct Totals {
    uint64_t simulated_ms = 0;
    uint64_t faults = 0;
    uint64_t acknowledged = 0;
    uint64_t outage_ms = 0;  // summed over the topics
    uint64_t outage_without_defences_ms = 0;
};

/// Runs a scenario with the defences on and off, and also checks invariant 6.
Violation run_scenario(Scenario, uint64_t seed, bool trace, Totals&);
/// Runs the scenario that is drawn from this seed.
Violation run_seed(uint64_t seed, bool trace, Totals&);

}  // namespace cluster_sim

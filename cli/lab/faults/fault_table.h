#pragma once
#include <optional>

#include "cli/lab/faults/target.h"
#include "cli/lab/scenario/scenario.h"

namespace lab {

/// The request that undoes this one, or nullopt if the cluster recovers without help.
std::optional<ActionRequest> inverse_of(ActionRequest);

bool drops_packets(FaultAction);

/// Whether the other replicas must have all acknowledged records before the fault is injected.
bool needs_replicas(Verb);

/// Whether a broker may lack acknowledged records after the action.
bool harms_data(FaultAction);

}  // namespace lab

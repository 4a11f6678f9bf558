#pragma once
#include <optional>

#include "lab/faults/target.h"
#include "lab/scenario/scenario.h"

namespace lab {

/// The action that a scenario's fault performs, and its description.
struct FaultInfo {
    FaultAction action;
    const char* past_tense;  // as in "killed broker 2"
};
FaultInfo fault_info(Verb);

/// The request that undoes this one, or nullopt if the cluster recovers without help.
std::optional<ActionRequest> inverse_of(ActionRequest);

/// Whether the other replicas must have all acknowledged records before the fault is injected.
bool needs_replicas(Verb);

/// Whether a broker may lack acknowledged records after the action.
bool harms_data(FaultAction);

}  // namespace lab

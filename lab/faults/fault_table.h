#pragma once
#include <optional>

#include "lab/faults/target.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {

/// The action that a scenario's fault performs, and its description.
struct Meaning {
    Deed deed;
    const char* done;  // as in "killed broker 2"
};
Meaning meaning_of(lab::Verb);

/// The request that undoes this one, or nullopt if the cluster recovers without help.
std::optional<Act> opposite(Act);

/// Whether the other replicas must have all acknowledged records before the fault is injected.
bool needs_replicas(lab::Verb);

/// Whether a broker may lack acknowledged records after the action.
bool harms_data(Deed);

}  // namespace cli::trial

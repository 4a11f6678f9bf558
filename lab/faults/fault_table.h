#pragma once
#include <optional>

#include "lab/faults/target.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {

/// What a fault of a scenario does to brokers.
struct Meaning {
    Deed deed;
    const char* done;  // as in "killed broker 2"
};
Meaning meaning_of(lab::Verb);

/// What takes it back; nothing: the cluster gets over it by itself.
std::optional<Act> opposite(Act);

/// Whether the others must have all that was acknowledged before it is done.
bool needs_replicas(lab::Verb);

/// Whether a broker may lack acknowledged records after it.
bool harms_data(Deed);

}  // namespace cli::trial

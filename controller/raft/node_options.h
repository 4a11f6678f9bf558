#pragma once
#include "controller/raft/raft.h"

namespace raft {

/// The behaviour that every controller turns on. The simulation starts from it too, so that it
/// tests what runs.
inline Options node_options() { return {.eager_start = true, .stalled_write_ticks = 24}; }

}  // namespace raft

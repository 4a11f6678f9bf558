#pragma once
#include <span>
#include <vector>

#include "services/share/types.h"

namespace share::state {

/// Whether the batch has a valid range and count, and a state that can be stored.
bool is_valid(const StateBatch&);

/// Combines valid batches, which may be unsorted and overlap. For each offset the higher delivery
/// count wins, then the higher state. The result is ascending and disjoint, omits the offsets below
/// `start_offset`, and joins equal neighbours.
std::vector<StateBatch> merge(std::span<const StateBatch> stored,
                              std::span<const StateBatch> changes, base::Offset start_offset);

}  // namespace share::state

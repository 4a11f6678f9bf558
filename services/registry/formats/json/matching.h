#pragma once
#include <cstddef>
#include <functional>
#include <limits>
#include <vector>

#include "services/registry/formats/schema.h"

namespace registry::json_schema {

inline constexpr size_t kUnmatched = std::numeric_limits<size_t>::max();

/// Gives as many sources as possible a target of their own, and returns each one's target or
/// kUnmatched. Lists in the same order take linear time. Incomplete if the budget runs out.
std::vector<size_t> max_matching(size_t sources, size_t targets,
                                 const std::function<bool(size_t source, size_t target)>& accepts,
                                 Budget& budget);

}  // namespace registry::json_schema

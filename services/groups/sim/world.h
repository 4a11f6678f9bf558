#pragma once
#include <iterator>

#include "common/base/sim/world.h"
#include "services/groups/effects.h"

namespace groups::sim {

/// With both of the clocks that groups are told.
class World : public base::sim::World {
  public:
    using base::sim::World::World;
    auto& one_of(auto& values) { return values[static_cast<size_t>(below(std::ssize(values)))]; }
    Now clocks() const { return {now(), 1'700'000'000'000 + now()}; }
};

}  // namespace groups::sim

#pragma once
#include "common/base/sim/world.h"
#include "services/transactions/effects.h"

namespace transactions::sim {

/// Adds the two clocks that coordinators use. The wall clock jumps occasionally.
class World : public base::sim::World {
  public:
    using base::sim::World::World;
    Now clocks() const { return {now(), 1'700'000'000'000 + now() + wall_step_}; }
    void set_wall_clock(int64_t ahead_ms) { wall_step_ = ahead_ms; }

  private:
    int64_t wall_step_ = 0;
};

}  // namespace transactions::sim

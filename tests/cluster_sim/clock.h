#pragma once
#include "common/base/sim/world.h"

namespace cluster_sim {

/// While one exists, every clock of this program shows the world's time. The program defines
/// clock_gettime() itself, so the code under test needs no switch for it.
class FakeClock {
  public:
    explicit FakeClock(const base::sim::World&);
    ~FakeClock();
    FakeClock(const FakeClock&) = delete;
    FakeClock& operator=(const FakeClock&) = delete;
};

}  // namespace cluster_sim

#pragma once
#include <cstdint>
#include <functional>

#include "common/base/sim/world.h"

namespace share::sim {

using base::sim::World;

/// Loses, repeats and delays messages, and decides on all other faults, until it is healed.
class Network {
  public:
    explicit Network(World& world)
        : world_(world), fault_percent_(world.below(4) * 4), max_delay_ms_(5 + world.below(60)) {}

    void heal() { healed_ = true; }
    bool healed() const { return healed_; }
    bool fault() { return !healed_ && world_.chance(fault_percent_); }
    int64_t delay() { return 1 + world_.below(healed_ ? 5 : max_delay_ms_); }

    void send(std::function<void()> deliver) {
        if (fault()) world_.after(world_.below(2000), deliver);
        if (!fault()) world_.after(delay(), std::move(deliver));
    }

  private:
    World& world_;
    const int64_t fault_percent_;
    const int64_t max_delay_ms_;
    bool healed_ = false;
};

}  // namespace share::sim

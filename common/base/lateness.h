#pragma once
#include <algorithm>
#include <cstdint>

namespace base {

/// Sums up the time in which something was late. Time in which it was not counts against that at
/// half the rate, so the sum grows as long as it is late for more than a third of the time.
/// All times are in the caller's unit.
class Lateness {
  public:
    void add_late(int64_t time) { halves_ += 2 * time; }
    void add_timely(int64_t time) { halves_ = std::max<int64_t>(halves_ - time, 0); }
    void limit_to(int64_t max) { halves_ = std::min(halves_, 2 * max); }

    int64_t sum() const { return halves_ / 2; }

  private:
    int64_t halves_ = 0;
};

}  // namespace base

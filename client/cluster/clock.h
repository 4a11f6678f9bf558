#pragma once
#include <chrono>

#include "common/base/time.h"

namespace client {

/// The wall clock.
base::TimestampMs wall_ms();
/// The monotonic clock.
base::InstantMs monotonic_ms();
/// Clamps a duration to between zero and one year, so that max() is safe in arithmetic.
std::chrono::milliseconds bounded(std::chrono::milliseconds);
/// The instant that lies this far in the future.
base::InstantMs monotonic_after(std::chrono::milliseconds);
/// Converts an instant for wait_until().
std::chrono::steady_clock::time_point time_point_of(base::InstantMs);

}  // namespace client

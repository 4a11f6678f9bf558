#include "base/trusted_time.h"

#include <algorithm>

namespace base {

TimestampMs TrustedTime::read(InstantMs now, TimestampMs wall) {
    const InstantMs elapsed = last_ ? std::max<InstantMs>(now - last_->now, 0) : 0;
    const bool jumps = last_ && wall - last_->wall > elapsed + small_jump_ms;
    last_ = Reading{now, wall};
    const TimestampMs expected = trusted_.value_or(wall) + elapsed;
    const bool ahead = wall > expected + small_jump_ms;
    ahead_ms_ = ahead && !jumps ? ahead_ms_ + std::min(elapsed, max_gap_ms) : 0;
    trusted_ = ahead && ahead_ms_ < confirm_ms ? expected : wall;
    return *trusted_;
}

}  // namespace base

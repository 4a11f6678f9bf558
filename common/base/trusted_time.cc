#include "common/base/trusted_time.h"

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
    const TimestampMs cluster = cluster_offset_ ? now + *cluster_offset_ : *trusted_;
    return *trusted_ > cluster + small_jump_ms ? cluster : *trusted_;
}

void TrustedTime::set_cluster_time(InstantMs now, std::optional<TimestampMs> time) {
    cluster_offset_ = time ? std::optional(*time - now) : std::nullopt;
}

}  // namespace base

#include "broker/membership/stalls.h"

#include <algorithm>

namespace broker {

bool Stalls::look(std::optional<base::InstantMs> since, base::InstantMs now) {
    const auto passed = std::clamp<base::InstantMs>(now - last_look_, 0, options_.longest_gap_ms);
    last_look_ = now;
    looked_ += passed;
    if (!since) waited_ = 0;
    else if (since != since_) waited_ = std::clamp<base::InstantMs>(now - *since, 0, passed);
    else waited_ += passed;
    since_ = since;

    const auto max_ms = std::max(options_.longest_calm_ms, options_.timeout_ms);
    if (waited_ >= options_.timeout_ms || ongoing())
        probation_.restart({options_.timeout_ms, max_ms}, looked_);
    probation_.expire(looked_);
    return probation_.running();
}

}  // namespace broker

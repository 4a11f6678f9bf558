#include "broker/membership/stalls.h"

#include <algorithm>

namespace broker {

bool Stalls::look(std::optional<base::InstantMs> since, base::InstantMs now) {
    const auto passed = std::clamp<base::InstantMs>(now - last_look_, 0, options_.longest_gap_ms);
    last_look_ = now;
    if (!since) waited_ = 0;
    else if (since != since_) waited_ = std::clamp<base::InstantMs>(now - *since, 0, passed);
    else waited_ += passed;
    since_ = since;

    return ongoing();
}

}  // namespace broker

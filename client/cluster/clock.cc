#include "client/cluster/clock.h"

#include <algorithm>

namespace client {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

base::TimestampMs wall_ms() {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<milliseconds>(now).count();
}

base::InstantMs monotonic_ms() {
    return std::chrono::duration_cast<milliseconds>(steady_clock::now().time_since_epoch()).count();
}

milliseconds bounded(milliseconds duration) {
    return std::clamp<milliseconds>(duration, milliseconds(0), std::chrono::hours(365 * 24));
}

base::InstantMs monotonic_after(milliseconds duration) {
    return monotonic_ms() + bounded(duration).count();
}

steady_clock::time_point time_point_of(base::InstantMs at) {
    return steady_clock::time_point(milliseconds(at));
}

}  // namespace client

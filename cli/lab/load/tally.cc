#include "cli/lab/load/tally.h"

#include <algorithm>
#include <utility>

namespace lab::load {

double Histogram::quantile_ms(double share) const {
    return count() == 0 ? -1 : static_cast<double>(percentile(share * 100)) / 1000;
}

void LatencyCounter::add(int64_t latency_ns) {
    const std::lock_guard lock(mutex_);
    recent_.add(static_cast<uint64_t>(std::max<int64_t>(0, latency_ns / 1000)));
}

Histogram LatencyCounter::take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(recent_, {});
}

void Tally::count_sent(int64_t now_ns) {
    ++sent_;
    if (pending_++ == 0) progress_ns_ = now_ns;
}

int64_t Tally::count_response(Phase phase, int64_t now_ns) {
    int64_t waited_ns = 0;
    if (phase == Phase::ok) {
        waited_ns = stall_ns(now_ns);
        ++acknowledged_;
        progress_ns_ = now_ns;
    } else {
        ++(phase == Phase::fail ? refused_ : in_doubt_);
    }
    --pending_;
    return waited_ns;
}

int64_t Tally::stall_ns(int64_t now_ns) const {
    return pending_ > 0 ? std::max<int64_t>(0, now_ns - progress_ns_) : 0;
}

}  // namespace lab::load

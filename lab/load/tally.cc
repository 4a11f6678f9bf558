#include "lab/load/tally.h"

#include <algorithm>
#include <utility>

namespace cli::load {

double Histogram::quantile_ms(double share) const {
    return count() == 0 ? -1 : static_cast<double>(percentile(share * 100)) / 1000;
}

void LatencyCounter::add(int64_t latency_ns) {
    const std::lock_guard lock(mutex_);
    lately_.add(static_cast<uint64_t>(std::max<int64_t>(0, latency_ns / 1000)));
}

Histogram LatencyCounter::take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(lately_, {});
}

void Tally::count_sent(int64_t now_ns) {
    ++sent_;
    if (unanswered_++ == 0) moved_ns_ = now_ns;
}

int64_t Tally::count_answer(lab::Phase phase, int64_t now_ns) {
    int64_t waited_ns = 0;
    if (phase == lab::Phase::ok) {
        waited_ns = still_ns(now_ns);
        ++acknowledged_;
        moved_ns_ = now_ns;
    } else {
        ++(phase == lab::Phase::fail ? refused_ : in_doubt_);
    }
    --unanswered_;
    return waited_ns;
}

int64_t Tally::still_ns(int64_t now_ns) const {
    return unanswered_ > 0 ? std::max<int64_t>(0, now_ns - moved_ns_) : 0;
}

}  // namespace cli::load

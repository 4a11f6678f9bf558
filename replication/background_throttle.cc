#include "replication/background_throttle.h"

#include <algorithm>
#include <utility>

namespace replication {

namespace {

/// Unused time is kept only this long: a burst would stall the disk, whatever the mean rate.
constexpr base::InstantMs kMaxBurstMs = 10;

}  // namespace

void BackgroundThrottle::tick(const io::Shard& shard) {
    const std::scoped_lock lock(mutex_);
    interval_produces_.add(std::exchange(by_shard_[shard.index()], {}));
    if (shard.index() == 0) end_interval(shard.now());
}

void BackgroundThrottle::end_interval(base::InstantMs now) {
    const Produces produces = std::exchange(interval_produces_, {});
    const BackgroundRate::Interval interval{
        .duration_ms = now - std::exchange(interval_began_, now).value_or(now),
        .produces = produces.count,
        .produce_mean_us = produces.total_us / std::max<int64_t>(produces.count, 1),
        .background_bytes = std::exchange(interval_bytes_, 0)};
    rate_.update(interval);
    repair_rate_.update(interval);
}

base::InstantMs BackgroundThrottle::spend(uint64_t bytes, base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    interval_bytes_ += static_cast<int64_t>(bytes);
    return charge(rate_, paid_until_ms_, bytes, now);
}

base::InstantMs BackgroundThrottle::spend_on_catch_up(BackgroundRate::Work work, uint64_t bytes,
                                                      base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    interval_bytes_ += static_cast<int64_t>(bytes);
    if (work == BackgroundRate::Work::repair)
        return charge(repair_rate_, repair_paid_until_ms_, bytes, now);
    charge(rate_, paid_until_ms_, bytes, now);
    return charge(rate_, move_paid_until_ms_, bytes, now);
}

base::InstantMs BackgroundThrottle::charge(const BackgroundRate& limit, double& paid_until_ms,
                                           uint64_t bytes, base::InstantMs now) {
    const auto rate = limit.bytes_per_s();
    if (!rate) return now;
    paid_until_ms = std::max(paid_until_ms, static_cast<double>(now - kMaxBurstMs)) +
                    static_cast<double>(bytes) * 1000 / static_cast<double>(*rate);
    return std::max(now, static_cast<base::InstantMs>(paid_until_ms));
}

std::optional<int64_t> BackgroundThrottle::bytes_per_s(BackgroundRate::Work work) const {
    const std::scoped_lock lock(mutex_);
    return (work == BackgroundRate::Work::repair ? repair_rate_ : rate_).bytes_per_s();
}

void BackgroundThrottle::set_min_bytes_per_s(int64_t bytes_per_s) {
    const std::scoped_lock lock(mutex_);
    rate_.set_min_bytes_per_s(bytes_per_s);
    repair_rate_.set_min_bytes_per_s(bytes_per_s);
}

}  // namespace replication

#include "replication/background_rate.h"

#include <algorithm>
#include <vector>

namespace replication {

namespace {

constexpr size_t kMinBaselineSamples = 4;
constexpr size_t kMaxBaselineSamples = 64;
/// The lower quartile, as other brokers' background work slows some of the samples too.
constexpr size_t kUsualPercentile = 25;
constexpr size_t kNoisePercentile = 95;
/// A shorter latency is never worth delaying a recovery for.
constexpr int64_t kToleratedUs = 3000;
constexpr double kQuickGrowth = 1.25;
/// Slow, because every probe of the limit costs produces a stall.
constexpr double kSlowGrowth = 1.02;

/// A partition is at risk until it is repaired, so repair has a higher floor and grows faster.
constexpr int64_t kRepairMinRateFactor = 4;
constexpr double kQuickRepairGrowth = 2;
constexpr double kSlowRepairGrowth = 1.1;
/// A hiccup of a disk or a host touches at most so many intervals in a row.
constexpr int kMaxNoiseIntervals = 2;

}  // namespace

void BackgroundRate::set_min_bytes_per_s(int64_t bytes_per_s) {
    const auto min_rate =
        static_cast<double>(bytes_per_s * (work_ == Work::repair ? kRepairMinRateFactor : 1));
    if (min_rate != min_rate_) rate_ = min_rate_ = min_rate;
}

std::optional<int64_t> BackgroundRate::bytes_per_s() const {
    if (idle_ms_ >= kIdleAfterMs) return std::nullopt;
    return static_cast<int64_t>(rate_);
}

void BackgroundRate::update(const Interval& interval) {
    if (interval.produces == 0) {
        idle_ms_ += interval.duration_ms;
        return;
    }
    const bool was_limited = bytes_per_s().has_value();
    idle_ms_ = 0;
    const double used = static_cast<double>(interval.background_bytes) * 1000 /
                        static_cast<double>(std::max<int64_t>(interval.duration_ms, 1));
    // The minimum is always allowed, so what it costs counts as normal.
    const bool is_baseline = used <= min_rate_ || (was_limited && rate_ <= min_rate_);
    if (is_baseline) add_baseline_sample(interval.produce_mean_us);
    if (baseline_us_.size() < kMinBaselineSamples) return;
    const int64_t usual_us = baseline_us(kUsualPercentile);
    // The baseline may date from a heavier load.
    if (!is_baseline && interval.produce_mean_us < usual_us / 2)
        add_baseline_sample(interval.produce_mean_us);
    if (interval.produce_mean_us <= tolerated_mean_us(usual_us, interval.produces)) {
        slow_intervals_ = 0;
        return speed_up(used);
    }
    ++slow_intervals_;
    if (!is_baseline && !is_noise(interval.produce_mean_us)) slow_down(used);
}

/// From 1.25 to 4 times the usual mean, as the mean of few produces is mostly noise. For repair it
/// is at least twice the usual mean.
int64_t BackgroundRate::tolerated_mean_us(int64_t usual_us, int64_t produces) const {
    const int64_t min_margin_us = work_ == Work::repair ? usual_us : usual_us / 4;
    const int64_t margin_us = std::clamp(usual_us * 16 / produces, min_margin_us, usual_us * 3);
    return std::max(usual_us + margin_us, kToleratedUs);
}

/// Whether produces have such short spikes without background work too. Repair is not blamed for
/// any short spike.
bool BackgroundRate::is_noise(int64_t mean_us) const {
    if (slow_intervals_ > kMaxNoiseIntervals) return false;
    if (work_ == Work::repair) return true;
    // If half of the samples are that slow, they are no spikes, but date from a heavier load.
    return mean_us <= baseline_us(kNoisePercentile) && mean_us > baseline_us(50);
}

void BackgroundRate::add_baseline_sample(int64_t mean_us) {
    if (baseline_us_.size() == kMaxBaselineSamples) baseline_us_.pop_front();
    baseline_us_.push_back(mean_us);
}

int64_t BackgroundRate::baseline_us(size_t percentile) const {
    std::vector samples(baseline_us_.begin(), baseline_us_.end());
    const auto nth = samples.begin() + static_cast<ptrdiff_t>(samples.size() * percentile / 100);
    std::ranges::nth_element(samples, nth);
    return *nth;
}

void BackgroundRate::slow_down(double used) {
    const double harmful = std::min(used, rate_);
    safe_rate_ = harmful * 3 / 4;
    rate_ = std::max(harmful / 2, min_rate_);
    // Produces stay slow while their queue drains. Repair must not halve again for that.
    if (work_ == Work::repair) slow_intervals_ = 0;
}

void BackgroundRate::speed_up(double used) {
    if (used < rate_ * 3 / 4) return;
    // It is well past the rate that did harm, so that had another cause.
    if (rate_ > safe_rate_ * 5 / 3) safe_rate_ = std::numeric_limits<double>::infinity();
    const bool is_repair = work_ == Work::repair;
    rate_ = std::clamp(safe_rate_, rate_ * (is_repair ? kSlowRepairGrowth : kSlowGrowth),
                       rate_ * (is_repair ? kQuickRepairGrowth : kQuickGrowth));
}

}  // namespace replication

#include "common/security/rights/usage.h"

#include <algorithm>
#include <cmath>

namespace rights {

void Usage::add(double amount, base::InstantMs now) {
    if (ring_.empty()) {
        ring_.push_back({now, now, 0});
    } else if (now - ring_[current_].start >= windows_.ms) {
        current_ = (current_ + 1) % (static_cast<size_t>(windows_.count) + 1);
        if (current_ == ring_.size()) ring_.emplace_back();
        ring_[current_] = {now, now, 0};
    }
    ring_[current_].amount += amount;
    ring_[current_].last = now;
}

Usage::Measured Usage::measured(base::InstantMs now) const {
    double amount = 0;
    base::InstantMs oldest = now;
    for (const Window& window : ring_) {
        if (now - window.last >= windows_.count * windows_.ms) continue;
        amount += window.amount;
        oldest = std::min(oldest, window.start);
    }
    // Unused windows count too, so that a new client does not appear fast.
    const int64_t missing = windows_.count - 1 - (now - oldest) / windows_.ms;
    const int64_t ms = now - oldest + std::max<int64_t>(missing, 0) * windows_.ms;
    // With a single window, no time may have elapsed yet.
    return {amount, std::max<int64_t>(ms, 1)};
}

double Usage::per_second(base::InstantMs now) const {
    const auto [amount, ms] = measured(now);
    return amount * 1000 / static_cast<double>(ms);
}

int64_t Usage::throttle_ms(double limit, base::InstantMs now) const {
    const double rate = per_second(now);
    if (rate <= limit) return 0;
    constexpr double upper_bound = INT32_MAX;  // the range of throttle_time_ms
    return std::llround(
        std::min((rate - limit) / limit * static_cast<double>(measured(now).ms), upper_bound));
}

double Usage::max_burst(double limit) const {
    return limit * (windows_.count - 1) * static_cast<double>(windows_.ms) / 1000;
}

namespace {

constexpr int64_t kPartition = 1'000'000;  // bucket units per partition: rates are fractional

int64_t bucket_rate(double partitions_per_s) {
    constexpr double upper_bound = 1'000'000;  // effectively unlimited, and avoids overflow
    return std::max<int64_t>(std::llround(std::min(partitions_per_s, upper_bound) * kPartition), 1);
}

}  // namespace

Mutations::Mutations(double partitions_per_s, Windows windows)
    : bucket_(bucket_rate(partitions_per_s), windows.count * windows.ms / 1000) {}

void Mutations::set_rate(double partitions_per_s, base::InstantMs now) {
    bucket_.set_rate(bucket_rate(partitions_per_s), now);
}

int64_t Mutations::try_spend(int64_t partitions, base::InstantMs now) {
    const int64_t wait = bucket_.wait_ms(now);
    if (wait == 0) bucket_.spend(partitions * kPartition, now);
    return wait;
}

int64_t Mutations::spend(int64_t partitions, base::InstantMs now) {
    bucket_.spend(partitions * kPartition, now);
    return bucket_.wait_ms(now);
}

}  // namespace rights

#include "security/rights/usage.h"

#include <algorithm>
#include <cmath>

namespace rights {

void Usage::add(double amount, base::InstantMs now) {
    if (kept_.empty()) {
        kept_.push_back({now, now, 0});
    } else if (now - kept_[present_].start >= windows_.ms) {
        present_ = (present_ + 1) % (static_cast<size_t>(windows_.count) + 1);
        if (present_ == kept_.size()) kept_.emplace_back();
        kept_[present_] = {now, now, 0};
    }
    kept_[present_].amount += amount;
    kept_[present_].last = now;
}

Usage::Measured Usage::measured(base::InstantMs now) const {
    double amount = 0;
    base::InstantMs oldest = now;
    for (const Window& window : kept_) {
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
    constexpr double most = INT32_MAX;  // the range of throttle_time_ms
    return std::llround(
        std::min((rate - limit) / limit * static_cast<double>(measured(now).ms), most));
}

double Usage::most_at_once(double limit) const {
    return limit * (windows_.count - 1) * static_cast<double>(windows_.ms) / 1000;
}

namespace {

constexpr int64_t kPartition = 1'000'000;  // bucket units per partition: rates are fractional

int64_t filled(double partitions_per_s) {
    constexpr double most = 1'000'000;  // effectively unlimited, and avoids overflow
    return std::max<int64_t>(std::llround(std::min(partitions_per_s, most) * kPartition), 1);
}

}  // namespace

Mutations::Mutations(double partitions_per_s, Windows windows)
    : bucket_(filled(partitions_per_s), windows.count * windows.ms / 1000) {}

void Mutations::set_rate(double partitions_per_s, base::InstantMs now) {
    bucket_.set_rate(filled(partitions_per_s), now);
}

int64_t Mutations::ask(int64_t partitions, base::InstantMs now) {
    const int64_t wait = bucket_.wait_ms(now);
    if (wait == 0) bucket_.spend(partitions * kPartition, now);
    return wait;
}

int64_t Mutations::spend(int64_t partitions, base::InstantMs now) {
    bucket_.spend(partitions * kPartition, now);
    return bucket_.wait_ms(now);
}

}  // namespace rights

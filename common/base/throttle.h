#pragma once
#include <algorithm>
#include <cstdint>

#include "common/base/time.h"

namespace base {

/// A token bucket for bytes or any other unit, which holds `burst_s` seconds' worth of its rate.
/// The caller supplies the time.
class Throttle {
  public:
    /// A rate of 0 disables throttling.
    explicit Throttle(int64_t per_s = 0, int64_t burst_s = 1)
        : rate_(std::min(per_s, kMaxRate)), burst_s_(burst_s) {}

    void set_rate(int64_t per_s, InstantMs now) {
        fill(now);
        rate_ = std::min(per_s, kMaxRate);
        balance_ = std::min(balance_, rate_ * burst_s_);
    }
    int64_t rate() const { return rate_; }

    /// Records usage. The balance may become negative; waiting pays it back.
    void spend(int64_t amount, InstantMs now) {
        if (rate_ <= 0) return;
        fill(now);
        balance_ -= amount;
    }
    /// Milliseconds until the balance is positive again; 0 if it already is.
    int64_t wait_ms(InstantMs now) {
        if (rate_ <= 0) return 0;
        fill(now);
        if (balance_ > 0) return 0;
        return (1 - balance_) * 1000 / rate_ + 1;
    }

  private:
    void fill(InstantMs now) {
        const int64_t elapsed = now - filled_at_;
        if (rate_ <= 0 || elapsed <= 0) return;
        const int64_t missing = rate_ * burst_s_ - balance_;
        // The elapsed time may be large enough to overflow the multiplication.
        const bool full = elapsed / 1000 > missing / rate_;
        const int64_t gained =
            full ? missing : rate_ / 1000 * elapsed + rate_ % 1000 * elapsed / 1000;
        // A low rate earns nothing in a short interval, so let the interval accumulate.
        if (gained == 0 && !full) return;
        filled_at_ = now;
        balance_ += std::min(gained, missing);
    }

    // keeps multiplications from overflowing
    static constexpr int64_t kMaxRate = int64_t{1} << 40;

    int64_t rate_;
    int64_t burst_s_;
    int64_t balance_ = 0;
    InstantMs filled_at_ = 0;
};

}  // namespace base

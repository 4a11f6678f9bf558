#pragma once
#include <algorithm>
#include <cstdint>

#include "base/time.h"

namespace base {

/// A token bucket for bytes or any other unit, which holds `burst_s` seconds' worth of its rate.
/// The caller supplies the time.
class Throttle {
  public:
    /// A rate of 0 disables throttling.
    explicit Throttle(int64_t per_s = 0, int64_t holds_s = 1)
        : rate_(std::min(per_s, kMostRate)), holds_s_(holds_s) {}

    void set_rate(int64_t per_s, InstantMs now) {
        fill(now);
        rate_ = std::min(per_s, kMostRate);
        left_ = std::min(left_, rate_ * holds_s_);
    }
    int64_t rate() const { return rate_; }

    /// Records usage. The balance may become negative; waiting pays it back.
    void spend(int64_t amount, InstantMs now) {
        if (rate_ <= 0) return;
        fill(now);
        left_ -= amount;
    }
    /// Milliseconds until the balance is positive again; 0 if it already is.
    int64_t wait_ms(InstantMs now) {
        if (rate_ <= 0) return 0;
        fill(now);
        if (left_ > 0) return 0;
        return (1 - left_) * 1000 / rate_ + 1;
    }

  private:
    void fill(InstantMs now) {
        const int64_t passed = now - at_;
        if (rate_ <= 0 || passed <= 0) return;
        const int64_t missing = rate_ * holds_s_ - left_;
        // The elapsed time may be large enough to overflow the multiplication.
        const bool full = passed / 1000 > missing / rate_;
        const int64_t gained =
            full ? missing : rate_ / 1000 * passed + rate_ % 1000 * passed / 1000;
        // A low rate earns nothing in a short interval, so let the interval accumulate.
        if (gained == 0 && !full) return;
        at_ = now;
        left_ += std::min(gained, missing);
    }

    // keeps multiplications from overflowing
    static constexpr int64_t kMostRate = int64_t{1} << 40;

    int64_t rate_;
    int64_t holds_s_;
    int64_t left_ = 0;
    InstantMs at_ = 0;
};

}  // namespace base

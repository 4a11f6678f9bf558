#pragma once
#include <cstdint>

#include "common/base/backoff.h"
#include "common/base/time.h"

namespace base {

/// How long something that was unhealthy must stay healthy before it is trusted again. The period
/// doubles with each early relapse, so that leadership doesn't keep coming and going.
class Probation {
  public:
    /// Begins a period, or restarts the one that is running.
    void restart(const Backoff& periods, InstantMs now) {
        if (!running_) {
            const bool relapse = length_ms_ > 0 && now - ends_at_ < kRelapsePeriods * length_ms_;
            relapses_ = relapse ? relapses_ + 1 : 0;
            length_ms_ = periods.delay_ms(relapses_);
        }
        running_ = true;
        ends_at_ = now + length_ms_;
    }
    /// Ends the period if it is over.
    void expire(InstantMs now) { running_ = running_ && now < ends_at_; }
    /// Ends the period early. The next one counts as a relapse all the same.
    void pardon() { running_ = false; }
    bool running() const { return running_; }

  private:
    static constexpr int64_t kRelapsePeriods = 10;

    InstantMs length_ms_ = 0;
    InstantMs ends_at_ = 0;
    int32_t relapses_ = 0;
    bool running_ = false;
};

}  // namespace base

#pragma once
#include <optional>

#include "common/base/probation.h"
#include "common/base/time.h"

namespace broker {

/// Whether one disk is persistently slower than those of other brokers. Pure; checked with every
/// heartbeat. As in Stalls, the time in which the process did not run counts little.
class SlowDisk {
  public:
    struct Options {
        base::InstantMs threshold_ms = 500;  // replica.slow.threshold.ms; 0: never slow
        base::InstantMs max_gap_ms = 1000;   // between two checks, that counts
    };
    struct Syncs {
        std::optional<base::InstantMs> longest_ms = {};  // of those that ended since the last check
        std::optional<base::InstantMs> oldest_since = {};  // of those that are running
    };

    explicit SlowDisk(Options options) : options_(options) {}

    /// `peer_ms`: sync_ms() of the other brokers, if it is known.
    void check(const Syncs&, std::optional<base::InstantMs> peer_ms, base::InstantMs now);
    /// It is no longer slow, unless it is still late.
    void pardon() {
        if (!late()) probation_.pardon();
    }
    bool slow() const { return probation_.running(); }
    /// Slow, and the last sync was still late.
    bool late() const { return slow() && sync_ms_ >= options_.threshold_ms; }
    /// How long a sync takes; unknown if there was none lately.
    std::optional<base::InstantMs> sync_ms() const { return sync_ms_; }

  private:
    std::optional<base::InstantMs> measure(const Syncs&, base::InstantMs now);
    void judge(base::InstantMs sample_ms, std::optional<base::InstantMs> peer_ms,
               base::InstantMs elapsed_ms);

    Options options_;
    base::InstantMs checked_at_ = 0;
    base::InstantMs observed_ms_ = 0;  // the clock of the probation
    std::optional<base::InstantMs> sync_ms_;
    base::InstantMs measured_at_ = 0;
    base::InstantMs late_ms_ = 0;  // rises while it is late, and falls while it is not
    base::Probation probation_;
};

}  // namespace broker

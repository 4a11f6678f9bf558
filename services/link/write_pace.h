#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "common/base/time.h"
#include "services/link/notes.h"
#include "services/link/promotion.h"

namespace links {

/// Learns how often each topic is written at the source, from the ends of its copy. A promotion
/// must not mistake the pause of a slow producer or consumer for its end.
class WritePace {
  public:
    /// After a longer pause a producer counts as having stopped and started again.
    static constexpr int64_t max_pause_ms = 15'000;
    static constexpr int64_t pause_memory_ms = 60'000;
    /// For a topic that has been watched for less than `max_pause_ms`.
    static constexpr int64_t unknown_pace_quiet_ms = 5000;

    /// After each sync of groups.
    void observe(const CopiedRanges&, base::InstantMs now);

    /// The promotion's topics that have not stood still for long enough.
    Notes obstacles(const Promotion&, const SyncedPositions&) const;

  private:
    struct Pause {
        base::InstantMs ended_at = 0;
        int64_t ms = 0;
    };
    struct Topic {
        base::InstantMs first_seen_at = 0;
        base::InstantMs seen_at = 0;
        base::InstantMs moved_at = 0;  // or `first_seen_at`
        bool has_moved = false;
        uint64_t sum_of_ends = 0;
        std::deque<Pause> pauses = {};  // recent ones; each is longer than all later ones

        void observe(uint64_t sum, base::InstantMs now);
    };

    std::map<std::string, Topic> topics_;
};

}  // namespace links

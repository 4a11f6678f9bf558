#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/base/lateness.h"

namespace base {

/// Whether one replica of a log is persistently slower than its peers. Times one write after the
/// other. A write is late if it takes a minimum time, and several times as long as on the peers.
/// All times are in the caller's unit.
class Pace {
  public:
    static constexpr int64_t kSlowdown = 4;

    /// The log has grown to `position`. That write is timed, unless an earlier one still is.
    void appended(int64_t position, int64_t now) {
        if (!write_) write_ = Write{position, now, std::nullopt};
    }
    /// The position of the timed write, as long as the peers don't have it.
    std::optional<int64_t> awaits_peers() const {
        return write_ && !write_->peers_took ? std::optional(write_->position) : std::nullopt;
    }
    void peers_reached(int64_t position, int64_t now) {
        if (const auto awaited = awaits_peers(); awaited && position >= *awaited)
            write_->peers_took = now - write_->appended_at;
    }
    /// The replica has the log up to `position`.
    void reached(int64_t position, int64_t min_delay, int64_t now) {
        if (!write_ || position < write_->position) return;
        const int64_t last = lateness(min_delay, now);
        // Peers that were slow too show that the delays so far may not be this replica's fault.
        if (last > 0) record_.add_late(last);
        else if (write_->peers_took >= min_delay) record_ = {};
        else record_.add_timely(now - reached_at_);
        max_peer_delay_ = record_.sum() > 0 ? max_peer_delay() : 0;
        recent_peer_delay_ =
            std::max(recent_peer_delay_ - (now - reached_at_),
                     kMemory * std::min(write_->peers_took.value_or(now - write_->appended_at),
                                        2 * min_delay));
        reached_at_ = now;
        write_.reset();
    }
    /// Stops timing the write, because the caller was paused and its time says nothing.
    void discard() { write_.reset(); }

    /// The sum of the late writes, including the timed one: see Lateness.
    int64_t late_for(int64_t min_delay, int64_t now) const {
        return record_.sum() + lateness(min_delay, now);
    }
    /// The longest that the peers took for one of those writes, or for the timed one.
    int64_t max_peer_delay() const {
        return std::max(max_peer_delay_, write_ ? write_->peers_took.value_or(0) : 0);
    }
    /// The peers' delays in earlier writes too, which fade slowly. It is at most twice the minimum
    /// delay.
    int64_t recent_peer_delay() const { return recent_peer_delay_ / kMemory; }

  private:
    static constexpr int64_t kMemory = 32;  // a delay fades within so many times its length

    struct Write {
        int64_t position = 0;
        int64_t appended_at = 0;
        std::optional<int64_t> peers_took;
    };

    int64_t lateness(int64_t min_delay, int64_t now) const {
        if (!write_ || !write_->peers_took) return 0;
        const int64_t delay = now - write_->appended_at;
        return delay >= min_delay && delay >= kSlowdown * *write_->peers_took ? delay : 0;
    }

    std::optional<Write> write_;
    Lateness record_;
    int64_t reached_at_ = 0;
    int64_t max_peer_delay_ = 0;
    int64_t recent_peer_delay_ = 0;  // times kMemory
};

}  // namespace base

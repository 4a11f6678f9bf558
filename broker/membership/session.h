#pragma once
#include <cstdint>

#include "common/base/time.h"

namespace broker {

/// Whether the controllers still count on this broker, as their answers to its heartbeats tell:
/// once they have not heard of it for a session, they give its leaderships away. It is told the
/// time and has no timers.
class Session {
  public:
    struct Answer {
        base::InstantMs sent = 0;  // the heartbeat that it is for
        int64_t index = 0;         // of the metadata, when it was answered
        /// A controller on this node may itself be deposed by one that takes what it was silent for
        /// into account (controller::Sessions): its answers count for half as long.
        bool by_itself = false;
        bool taken_out = false;  // it says that the broker is out of service
        /// The index of an entry that took leaderships from it. It has no session until it has
        /// applied that entry, which may take long on a sick broker.
        int64_t deposed_at = 0;
    };

    explicit Session(base::InstantMs length) : length_(length) {}

    void answered(const Answer&, base::InstantMs now);
    /// The controller may have ended the session at `since`, without waiting for its timeout.
    /// Heartbeats that were sent before `now` don't renew it.
    void revoke(base::InstantMs since, base::InstantMs now);
    /// How far this broker has brought the metadata into effect. True: it now knows all that was
    /// decided while it had no session, which it needs for another.
    bool caught_up_to(int64_t index);

    /// Whether there is a session. There is one before the first answer.
    bool look(base::InstantMs now);
    /// When it is over if nothing more is heard; 0 if there is none, or no answer yet.
    base::InstantMs end() const { return certain() ? end_ : 0; }
    /// How long the last answer is good for, whatever it said.
    base::InstantMs heard_until() const { return end_; }
    /// The most that caught_up_to() was told.
    int64_t known() const { return known_; }
    base::InstantMs length() const { return length_; }
    /// When the last heartbeat was sent that was answered.
    base::InstantMs heard_of() const { return heard_of_; }
    /// The longest time without an answer, up to now or until less than a session ago.
    base::InstantMs silence(base::InstantMs now) const;

  private:
    bool certain() const { return !taken_out_ && known_ >= awaited_; }

    base::InstantMs length_;
    bool there_ = true;
    bool taken_out_ = false;
    base::InstantMs heard_of_ = 0;
    base::InstantMs silence_ = 0, silent_until_ = 0;
    base::InstantMs end_ = 0;  // 0: there was no answer yet, or never will be
    int64_t awaited_ = 0;      // index of the metadata; before, there is no session
    int64_t known_ = 0;
    base::InstantMs revoked_at_ = 0;
};

}  // namespace broker

#pragma once
#include <atomic>

#include "common/base/time.h"
#include "replication/replica/replica.h"

namespace replication {

/// A partition's view of its broker's session with the controller, and what a leader may still do
/// without one. See docs/replication.md#a-leader-that-was-deposed-without-knowing-it. Pure.
class BrokerSession {
  public:
    /// Another thread moves `end` with each heartbeat. If it is null, only set_active() ends the
    /// session.
    explicit BrokerSession(const std::atomic<base::InstantMs>* end) : end_(end) {}

    void set_active(bool active, base::InstantMs now) {
        if (reported_active_ && !active) lost_at_ = now;
        reported_active_ = active;
    }
    bool is_active(base::InstantMs now) const {
        return reported_active_ && (end_ == nullptr || now < end_->load(std::memory_order_acquire));
    }

    /// Whether the replica leads without a session, and lacks a follower that could replace it.
    bool is_cut_off(const replica::Replica& replica, base::InstantMs now) const {
        return !is_active(now) && replica.leading() && lacks_follower(replica);
    }
    /// Whether the replica leads without a session, so that only its followers can confirm it.
    bool needs_probes(const replica::Replica&, base::InstantMs now) const;
    /// Whether another replica may lead in its place, unknown to it.
    bool may_be_deposed(const replica::Replica&, base::InstantMs now) const;
    /// Whether this process was paused while its session ended, and is still unconfirmed.
    bool has_thawed(const replica::Replica&, base::InstantMs now) const;

  private:
    static bool lacks_follower(const replica::Replica& leader);
    bool is_unconfirmed(const replica::Replica&, base::InstantMs now) const;

    const std::atomic<base::InstantMs>* const end_;
    bool reported_active_ = true;
    base::InstantMs lost_at_ = 0;  // when reported_active_ became false
};

/// Whether the replica leads a partition that has other replicas.
inline bool has_followers(const replica::Replica& replica) {
    return replica.leading() && replica.row().replicas.size() > 1;
}

}  // namespace replication

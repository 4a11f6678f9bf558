#include "replication/broker_session.h"

#include <algorithm>

namespace replication {

bool BrokerSession::lacks_follower(const replica::Replica& leader) {
    // A replica outside the ISR may have been elected, if it still has all records (KIP-966).
    if (!leader.enough_in_sync()) return true;
    return std::ranges::any_of(leader.row().isr, [&](base::BrokerId id) {
        return id != leader.row().leader && !leader.attached(id);
    });
}

bool BrokerSession::needs_probes(const replica::Replica& replica, base::InstantMs now) const {
    return !is_active(now) && has_followers(replica) && !lacks_follower(replica);
}

bool BrokerSession::may_be_deposed(const replica::Replica& replica, base::InstantMs now) const {
    return replica.resigns() || (is_cut_off(replica, now) && has_followers(replica)) ||
           is_unconfirmed(replica, now);
}

/// An open stream proves little, because on a sick network it breaks many seconds late.
bool BrokerSession::is_unconfirmed(const replica::Replica& replica, base::InstantMs now) const {
    constexpr base::InstantMs max_probe_age_ms = 1000;
    return needs_probes(replica, now) && !replica.is_confirmed_since(now - max_probe_age_ms);
}

bool BrokerSession::has_thawed(const replica::Replica& replica, base::InstantMs now) const {
    constexpr base::InstantMs max_timer_delay_ms = 500;
    if (end_ == nullptr || !is_unconfirmed(replica, now)) return false;
    const auto noticed_at = reported_active_ ? now : lost_at_;
    return noticed_at - end_->load(std::memory_order_acquire) > max_timer_delay_ms;
}

}  // namespace replication

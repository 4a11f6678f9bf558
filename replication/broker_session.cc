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

bool BrokerSession::may_be_deposed(const replica::Replica& replica, base::InstantMs now) const {
    return replica.resigns() || (is_cut_off(replica, now) && has_followers(replica)) ||
           unconfirmed_ms(replica, now) > 0;
}

base::InstantMs BrokerSession::unconfirmed_ms(const replica::Replica& replica,
                                              base::InstantMs now) const {
    // The streams of a leader that is cut off break within their keepalive's four seconds, of which
    // the session's end has taken one at least. Counted from when this process learned of that end,
    // because a paused process has not noticed broken streams either.
    constexpr base::InstantMs streams_break_ms = 3000;
    if (is_active(now) || !has_followers(replica) || is_cut_off(replica, now)) return 0;
    const auto waited = reported_active_ ? 0 : now - lost_at_;
    return std::max<base::InstantMs>(streams_break_ms - waited, 0);
}

bool BrokerSession::has_thawed(const replica::Replica& replica, base::InstantMs now) const {
    constexpr base::InstantMs max_timer_delay_ms = 500;
    if (end_ == nullptr || unconfirmed_ms(replica, now) == 0) return false;
    const auto noticed_at = reported_active_ ? now : lost_at_;
    return noticed_at - end_->load(std::memory_order_acquire) > max_timer_delay_ms;
}

}  // namespace replication

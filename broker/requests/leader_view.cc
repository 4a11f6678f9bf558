#include "broker/requests/leader_view.h"

#include <algorithm>

namespace broker {

void LeaderView::on_refreshed(int64_t index) {
    refreshed_at_ = index;
    std::erase_if(watched_, [&](const Watched& w) { return w.leader.replaced_at <= index; });
}

void LeaderView::on_leader_lost(const LostLeader& leader, base::InstantMs now) {
    if (refreshed_at_ >= leader.replaced_at) return;
    const auto named = named_.find(leader.id);
    if (named != named_.end() && named->second >= leader.named_since) return mark_stale();
    expire(now);
    if (leader.topics) watched_.push_back({leader, now + kWatchMs});
}

void LeaderView::on_topic_used(const base::TopicId& topic, base::InstantMs now) {
    expire(now);
    const auto led_topic = [&](const Watched& w) { return w.leader.topics->contains(topic); };
    if (std::ranges::any_of(watched_, led_topic)) mark_stale();
}

bool LeaderView::may_forward(int64_t moved_at) const {
    return moved_at > redirected_at_ &&
           (moved_at > last_move_at_ || forwarded_bytes_ <= kMaxForwardedBytes);
}

void LeaderView::on_forwarded(int64_t moved_at, size_t bytes) {
    if (moved_at > last_move_at_) {
        last_move_at_ = moved_at;
        forwarded_bytes_ = 0;
    }
    forwarded_bytes_ += bytes;
}

void LeaderView::on_redirected(int64_t index) { redirected_at_ = std::max(redirected_at_, index); }

void LeaderView::expire(base::InstantMs now) {
    std::erase_if(watched_, [&](const Watched& w) { return w.until <= now; });
}

}  // namespace broker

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

void LeaderView::on_written(const base::TopicPartition& partition) {
    if (written_.size() < kMaxWritten) written_.insert(partition);
}

bool LeaderView::on_leaders_moved(
    const base::Function<bool(const base::TopicPartition&) const>& is_led_here) {
    const auto moved = std::erase_if(written_, [&](const auto& id) { return !is_led_here(id); });
    return moved > 0 && written_.empty();
}

void LeaderView::expire(base::InstantMs now) {
    std::erase_if(watched_, [&](const Watched& w) { return w.until <= now; });
}

}  // namespace broker

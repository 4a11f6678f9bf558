#include "replication/streams/quotas.h"

#include <algorithm>

namespace replication::streams {

namespace {

/// For a Throttle, to which 0 is no bound. A rate of nothing at all would never let a replica in.
int64_t bound(int64_t rate) { return rate == INT64_MAX ? 0 : std::max<int64_t>(rate, 1); }

/// A broker that stays keeps what it has spent.
void set_rates(std::map<base::BrokerId, base::Throttle>& throttles,
               const std::map<base::BrokerId, int64_t>& rates, base::InstantMs now) {
    std::erase_if(throttles, [&](const auto& t) { return !rates.contains(t.first); });
    for (const auto& [id, rate] : rates) throttles[id].set_rate(bound(rate), now);
}

}  // namespace

void Quotas::set(const Throttles& to, base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    partitions_ = {to.partitions.begin(), to.partitions.end()};
    leader_.set_rate(bound(to.rate), now);
    set_rates(followers_, to.follower_rates, now);
    set_rates(moves_, to.move_rates, now);
    any_ = !partitions_.empty();
}

template <class Use>
void Quotas::each(const base::TopicPartition& id, base::BrokerId to, Use use) {
    const auto found = partitions_.find(id);
    if (found == partitions_.end()) return;
    const auto& [leader, followers, moving_to] = found->second;
    if (leader && leader_.rate() > 0) use(leader_);
    const auto use_if_listed = [&](const auto& brokers, auto& throttles) {
        if (std::ranges::find(brokers, to) == brokers.end()) return;
        const auto throttle = throttles.find(to);
        if (throttle != throttles.end() && throttle->second.rate() > 0) use(throttle->second);
    };
    use_if_listed(followers, followers_);
    use_if_listed(moving_to, moves_);
}

bool Quotas::hold(const base::TopicPartition& id, base::BrokerId to) {
    if (!any_) return false;
    const std::scoped_lock lock(mutex_);
    bool held = false;
    each(id, to, [&](const base::Throttle&) { held = true; });
    return held;
}

int64_t Quotas::rate(const base::TopicPartition& id, base::BrokerId to) {
    const std::scoped_lock lock(mutex_);
    int64_t lowest = INT64_MAX;
    each(id, to, [&](const base::Throttle& one) { lowest = std::min(lowest, one.rate()); });
    return lowest;
}

void Quotas::spend(const base::TopicPartition& id, base::BrokerId to, int64_t bytes,
                   base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    each(id, to, [&](base::Throttle& throttle) { throttle.spend(bytes, now); });
}

int64_t Quotas::wait_ms(const base::TopicPartition& id, base::BrokerId to, base::InstantMs now) {
    const std::scoped_lock lock(mutex_);
    int64_t wait = 0;
    each(id, to, [&](base::Throttle& throttle) { wait = std::max(wait, throttle.wait_ms(now)); });
    return wait;
}

}  // namespace replication::streams

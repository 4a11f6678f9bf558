#include "broker/membership/link_symptoms.h"

#include <algorithm>

namespace broker {

namespace {
/// Records arrive in large messages, so a link stays busy for a while after each.
constexpr base::InstantMs kMaxBusyMs = 4000;
}  // namespace

void LinkSymptoms::add(const replication::PeerActivity& activity, base::InstantMs now) {
    for (const auto& [follower, trailing] : activity.trailing) trailing_[follower].add(trailing);
    for (const auto& [leader, bytes] : activity.bytes_from) {
        base::InstantMs& until = busy_until_[leader];
        const auto busy_ms = static_cast<int64_t>(bytes) / kBusyBytesPerMs;
        until = std::min(std::max(until, collected_at_) + busy_ms, now + kMaxBusyMs);
    }
}

void LinkSymptoms::describe(kafka::BrokerSymptoms& symptoms, base::InstantMs now) {
    for (const auto& [follower, trailing] : trailing_)
        if (collected_at_ - trailing.at < replication::Trailing::kMemoryMs)
            symptoms.trailing_followers.push_back({follower.value, trailing.lag_ms});
    for (const auto& [leader, until] : busy_until_)
        if (until >= now) symptoms.busy_leaders.push_back(leader.value);
    collected_at_ = now;
}

}  // namespace broker

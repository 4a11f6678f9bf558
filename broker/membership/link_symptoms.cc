#include "broker/membership/link_symptoms.h"

#include <algorithm>

namespace broker {

namespace {
/// Partitions check their followers every 300 ms.
constexpr base::InstantMs kTrailingMemoryMs = 700;
/// Records arrive in large messages, so a link stays busy for a while after each.
constexpr base::InstantMs kMaxBusyMs = 4000;
}  // namespace

void LinkSymptoms::add(const replication::PeerActivity& activity, base::InstantMs now) {
    for (const auto& [follower, at] : activity.trailing_at)
        trailing_at_[follower] = std::max(trailing_at_[follower], at);
    for (const auto& [leader, bytes] : activity.bytes_from) {
        base::InstantMs& until = busy_until_[leader];
        const auto busy_ms = static_cast<int64_t>(bytes) / kBusyBytesPerMs;
        until = std::min(std::max(until, collected_at_) + busy_ms, now + kMaxBusyMs);
    }
}

void LinkSymptoms::describe(kafka::BrokerSymptoms& symptoms, base::InstantMs now) {
    for (const auto& [follower, at] : trailing_at_)
        if (collected_at_ - at < kTrailingMemoryMs)
            symptoms.trailing_followers.push_back(follower.value);
    for (const auto& [leader, until] : busy_until_)
        if (until >= now) symptoms.busy_leaders.push_back(leader.value);
    collected_at_ = now;
}

}  // namespace broker

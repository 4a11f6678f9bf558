// Conversion from and to a classic group, while its members go on reading.
#include <algorithm>

#include "services/groups/consumer/classic_protocol.h"
#include "services/groups/consumer/group.h"

namespace groups::consumer {

std::optional<std::string> Group::upgrade(const classic::Group& from, Turn& turn) {
    if (!settings().may_upgrade) return "group.consumer.migration.policy does not allow it";
    if (!from.of_consumers()) return "its members are not consumers";
    if (std::ssize(from.members()) > settings().membership.max_size)
        return "it has more members than group.consumer.max.size";
    const int32_t generation = from.generation();
    std::map<std::string_view, PartitionSet> owned;
    for (const auto& [id, m] : from.members()) {
        auto subscription = parse_subscription(m.protocols.front().metadata, *cluster_);
        const auto assignment = parse_assignment(m.assignment, *cluster_);
        if (!subscription || !assignment)
            return "the subscription or assignment of member " + id + " is malformed";
        if (assignment->has_user_data)
            return "its assignor passes user data to members, as librdkafka's cooperative-sticky "
                   "may; switch to range or roundrobin first, or stop the group";
        CurrentAssignment current{.epoch = generation, .previous_epoch = generation};
        for (const auto& partition : assignment->partitions)
            if (!is_held(partition)) current.assigned.add(partition, generation);
        write(id,
              MemberMetadata{.instance_id = m.instance_id,
                             .rack_id = std::move(subscription->rack_id),
                             .client_id = m.client_id,
                             .client_host = m.client_host,
                             .topics = std::move(subscription->topics),
                             .rebalance_timeout_ms = m.rebalance_timeout_ms,
                             .classic = {{m.session_timeout_ms, m.protocols}}},
              turn);
        write(id, Target{current.assigned.partitions}, turn);
        write(id, std::move(current), turn);
        owned[id] = std::move(subscription->owned);
    }
    // In a cooperative rebalance, a member may still own partitions that are assigned to nobody.
    for (const auto& [id, member] : members_) {
        auto current = member.current;
        for (const auto& partition : owned[id])
            if (!is_held(partition)) current.revoking.add(partition, generation);
        if (current.revoking.partitions.empty()) continue;
        current.state = MemberState::unrevoked;
        write(id, std::move(current), turn);
    }
    // Without a metadata hash, the first heartbeat raises the epoch if any topic is subscribed.
    write({}, GroupEpoch{.epoch = std::max(generation, 1)}, turn);
    write({}, TargetEpoch{.epoch = epoch()}, turn);
    report(GroupEvent::converted, turn);
    resume(turn);
    return std::nullopt;
}

bool Group::should_downgrade() const {
    const auto is_classic = [](const Entry& e) { return e.second.metadata.classic.has_value(); };
    return !members_.empty() && std::ranges::all_of(members_, is_classic) &&
           settings().may_downgrade && std::ssize(members_) <= config_->max_size;
}

classic::Group Group::downgraded(Now now) const {
    std::vector<classic::Member> members;
    for (const auto& [id, member] : members_) {
        const auto& m = member.metadata;
        auto classic = m.classic.value_or(MemberMetadata::Classic{});
        members.push_back(
            {.id = id,
             .instance_id = m.instance_id,
             .client_id = m.client_id,
             .client_host = m.client_host,
             .rebalance_timeout_ms = m.rebalance_timeout_ms,
             .session_timeout_ms = classic.session_timeout_ms,
             .protocols = std::move(classic.protocols),
             .assignment = encode_assignment(member.current.assigned.partitions, m, *cluster_)});
    }
    // Reconciled members have the assignment epoch, so they can still commit before they rejoin.
    return {id_, *config_, assignment_epoch(), std::move(members), state() != State::stable, now};
}

}  // namespace groups::consumer

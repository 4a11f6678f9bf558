// Moves a member towards its target. A partition is assigned only once its previous owner has
// revoked it or has been removed.
#include <algorithm>

#include "services/groups/consumer/group.h"

namespace groups::consumer {

namespace {

/// A member that does not report its partitions still has the ones that it had.
bool owns_any(const std::optional<PartitionSet>& owned, const Holdings& holdings) {
    return std::ranges::any_of(holdings.partitions,
                               [&](const auto& p) { return !owned || has(*owned, p); });
}

/// Adds each partition of `held` to `next`: as assigned if it is in `kept`, else as revoking.
void split(const Holdings& held, const PartitionSet& kept, CurrentAssignment& next) {
    for (size_t i = 0; i < held.partitions.size(); ++i)
        (has(kept, held.partitions[i]) ? next.assigned : next.revoking)
            .add(held.partitions[i], held.epochs[i]);
}

}  // namespace

/// The target may be older than the member's subscription, and than the deletion of a topic.
PartitionSet Group::subscribed_part(const Member& member, const PartitionSet& partitions) const {
    PartitionSet part;
    bool subscribed = false;
    for (size_t i = 0; i < partitions.size(); ++i) {
        if (i == 0 || partitions[i].topic != partitions[i - 1].topic) {
            const auto topic = cluster_->topic(partitions[i].topic);
            subscribed = topic && subscribes(member.metadata, topic->name);
        }
        if (subscribed) part.push_back(partitions[i]);
    }
    return part;
}

CurrentAssignment Group::next_assignment(const Member& member, const Owned& owned) {
    const auto& current = member.current;
    CurrentAssignment next{.epoch = current.epoch, .state = MemberState::unrevoked};
    if (current.state == MemberState::unrevoked && owns_any(owned, current.revoking)) {
        next.revoking = current.revoking;
        split(current.assigned, subscribed_part(member, current.assigned.partitions), next);
        return next;
    }
    const auto target = subscribed_part(member, member.target.partitions);
    split(current.assigned, target, next);
    if (owns_any(owned, next.revoking)) return next;

    next = {.epoch = assignment_epoch()};
    for (const auto& partition : target) {
        if (const auto since = current.assigned.epoch_of(partition))
            next.assigned.add(partition, *since);
        else if (has(current.revoking.partitions, partition) || !is_taken(member, partition))
            next.assigned.add(partition, next.epoch);
        else next.state = MemberState::unreleased;
    }
    return next;
}

bool Group::is_reconciled(const Member& member) const {
    return member.current.state == MemberState::stable &&
           member.current.epoch == assignment_epoch();
}

bool Group::reconcile(Entry& entry, const Owned& owned, bool subscription_changed, Turn& turn) {
    auto& member = entry.second;
    if (!subscription_changed && is_reconciled(member)) return false;
    auto next = next_assignment(member, owned);
    next.previous_epoch = member.current.previous_epoch;
    if (next == member.current) return false;
    next.previous_epoch = member.current.epoch;
    const bool changed = next.assigned.partitions != member.current.assigned.partitions;
    write(entry.first, std::move(next), turn);
    member.rebalance_deadline = no_alarm;
    return changed;
}

bool Group::awaits_held_partition(const Member& member) {
    return std::ranges::any_of(
        subscribed_part(member, member.target.partitions), [&](const auto& partition) {
            return !has(member.current.assigned.partitions, partition) && is_held(partition);
        });
}

}  // namespace groups::consumer

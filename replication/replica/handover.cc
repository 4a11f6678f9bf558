// When a planned change of the leader may take effect without losing a record.
#include <algorithm>

#include "common/base/contains.h"
#include "replication/replica/replica.h"

namespace replica {

namespace {

/// A leader that was fenced or has resigned is out of the ISR, and may be too unwell to learn of
/// its successor.
bool is_planned(const Assignment& next, BrokerId leader) {
    const auto broker = next.brokers.find(leader);
    return !base::contains(next.row.replicas, leader) || base::contains(next.row.isr, leader) ||
           (broker != next.brokers.end() && broker->second.shutting_down);
}

}  // namespace

bool Replica::awaits_handover(const Assignment& next, Offset acknowledged) const {
    if (next.row.epoch <= row_.epoch || next.row.leader == row_.leader) return false;
    if (!is_planned(next, row_.leader)) return false;
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        const auto successor = std::ranges::find(leader->peers, next.row.leader, &Peer::id);
        // One that holds nothing has yet to attach in this epoch, perhaps after a truncation.
        return successor != leader->peers.end() && !successor->left &&
               (successor->attached || successor->held < 0) &&
               std::max(successor->held, high_watermark_) < acknowledged;
    }
    const auto* follower = std::get_if<Follower>(&role_);
    return follower != nullptr && next.row.leader == self_.id && !follower->released &&
           !follower->lost && leader_hands_over(next);
}

bool Replica::leader_hands_over(const Assignment& next) const {
    // It has stepped down. Older releases send no release, but they attach to their successor.
    if (std::ranges::find(early_, row_.leader, &Attach::from) != early_.end()) return false;
    const auto broker = next.brokers.find(row_.leader);
    return broker == next.brokers.end() || is_process(row_.leader, broker->second.epoch);
}

}  // namespace replica

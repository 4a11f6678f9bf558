// The leader's part: whether it is cut off from its followers.
#include <algorithm>

#include "common/base/contains.h"
#include "replication/replica/replica.h"

namespace replica {

/// Too few are in sync, but the replicas that don't reach this leader do reach the controller. They
/// are enough to commit without it, and one of them may be elected.
bool Replica::is_isolated(const Leader& leader) const {
    if (options_.isolated_ms == 0 || enough_in_sync()) return false;
    size_t unreachable = 0;
    bool has_successor = false;
    for (const Peer& peer : leader.peers) {
        if (peer.attached || peer.left || gone(peer.id) || base::contains(row_.offline, peer.id))
            continue;
        ++unreachable;
        has_successor = has_successor || base::contains(row_.elr, peer.id);
    }
    return has_successor && unreachable >= least_in_sync();
}

bool Replica::stays_isolated(Leader& leader, InstantMs now) const {
    if (!is_isolated(leader)) leader.isolated_at.reset();
    else if (!leader.isolated_at) leader.isolated_at = now;
    if (!leader.isolated_at) return false;
    // After a restart the first connections may take long, as with slow DNS.
    constexpr InstantMs first_contact_factor = 8;
    const bool has_met_all = std::ranges::all_of(
        leader.peers, [this](const Peer& p) { return p.session > 0 || gone(p.id); });
    const InstantMs timeout_ms = options_.isolated_ms * (has_met_all ? 1 : first_contact_factor);
    return now - *leader.isolated_at >= timeout_ms;
}

}  // namespace replica

// The leader's part: which replicas are too slow for the ISR, and whether it is cut off from them.
#include <algorithm>

#include "base/contains.h"
#include "replication/replica/replica.h"

namespace replica {

/// A slow replica is dropped only while an acknowledged record still survives one more failure.
size_t Replica::min_fast_replicas() const { return std::max<size_t>(least_in_sync(), 2); }

/// Whether this log and enough in-sync followers other than `peer` have that offset.
bool Replica::others_have(const Leader& leader, const Peer& peer, Offset end) const {
    if (own_safe_end() < end) return false;
    const auto followers = std::ranges::count_if(leader.peers, [&](const Peer& p) {
        return p.id != peer.id && p.in_isr && safe_end(p) >= end;
    });
    return static_cast<size_t>(followers) + 1 >= min_fast_replicas();
}

/// With every event that moves a log, and every tick.
void Replica::time_followers(Leader& leader, InstantMs now) {
    if (options_.slow_ms == 0) return;
    const bool was_paused = now - std::exchange(leader.timed_at, now) > options_.max_pause_ms;
    for (Peer& peer : leader.peers) {
        if (was_paused) peer.pace.discard();
        if (const auto end = peer.pace.awaits_peers(); end && others_have(leader, peer, *end))
            peer.pace.peers_reached(*end, now);
        peer.pace.reached(safe_end(peer), options_.slow_ms, now);
        judge_pace(peer, now);
    }
}

/// One that only catches up is not put on probation: nobody has waited for it.
void Replica::judge_pace(Peer& peer, InstantMs now) const {
    const InstantMs late_ms = peer.pace.late_for(options_.slow_ms, now);
    const bool on_probation = peer.probation.running();
    if (on_probation ? late_ms > 0 : peer.in_isr && late_ms >= options_.slow_for_ms) {
        peer.probation.restart(options_.probation, now);
        peer.pace = {};
    }
    peer.probation.expire(now);
}

/// Whether enough are in sync that are neither slow nor damaged.
bool Replica::can_spare_the_slow(const Leader& leader, InstantMs now) const {
    const auto fast = std::ranges::count_if(leader.peers, [&](const Peer& p) {
        return p.in_isr && p.attached && !p.damaged && !p.is_slow() && belongs(leader, p, now);
    });
    return static_cast<size_t>(fast) + (damaged_ || slow_ ? 0 : 1) >= min_fast_replicas();
}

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

// The leader's part: which replicas are too slow for the ISR.
#include <algorithm>

#include "common/base/contains.h"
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
        judge_pace(leader, peer, now);
    }
}

/// The last replica of a rack may be late only because it is far, so producers slow down instead.
/// If it falls behind all the same, it stays only if the ISR would otherwise be in one rack.
bool Replica::stays_for_its_rack(const Leader& leader, const Peer& peer, InstantMs now) const {
    const auto rack_of = [this](BrokerId id) { return known(id) ? known(id)->rack : -1; };
    const int32_t rack = rack_of(peer.id), own_rack = rack_of(self_.id);
    if (rack < 0 || rack == own_rack) return false;
    bool has_third_rack = false;
    for (const Peer& other : leader.peers) {
        if (other.id == peer.id || !other.in_isr || other.is_slow()) continue;
        if (rack_of(other.id) == rack) return false;
        has_third_rack = has_third_rack || rack_of(other.id) != own_rack;
    }
    constexpr int64_t max_far_thresholds = 10;
    return !has_third_rack || lag_ms(leader, peer, now) < max_far_thresholds * options_.slow_ms;
}

/// One that only catches up is not put on probation: nobody has waited for it.
void Replica::judge_pace(const Leader& leader, Peer& peer, InstantMs now) const {
    const bool is_judged = peer.in_isr || peer.probation.running();
    // On a saturated network, a write's delay depends on what is ahead of it on each stream. So the
    // slower the others have been lately, the longer a member must be late.
    constexpr int64_t min_peer_delays = 16;
    const InstantMs peer_delay_ms =
        std::max(peer.pace.max_peer_delay(), peer.pace.recent_peer_delay());
    const InstantMs limit_ms =
        std::max(options_.slow_for_ms, peer.in_isr ? min_peer_delays * peer_delay_ms : 0);
    if (is_judged && peer.pace.late_for(options_.slow_ms, now) >= limit_ms &&
        !stays_for_its_rack(leader, peer, now)) {
        peer.probation.restart(options_.probation, now);
        peer.pace = {};
    }
    peer.probation.expire(now);
}

/// A follower that went away was not slow, and returns as soon as it has caught up. One that keeps
/// going away would hold up the partition each time, so it stays on probation.
void Replica::forget_pace(Peer& peer, InstantMs now) const {
    peer.pace = {};
    if (!peer.probation.running()) return;
    const auto before = std::exchange(peer.lost_at, now);
    if (before && now - *before < 2 * options_.probation.initial_ms)
        peer.probation.restart(options_.probation, now);
    else peer.probation = {};
}

std::vector<std::pair<BrokerId, InstantMs>> Replica::trailing_followers(InstantMs now) const {
    const auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr || options_.slow_ms == 0) return {};
    std::vector<std::pair<BrokerId, InstantMs>> trailing;
    bool holds_up = !enough_in_sync();
    for (const Peer& peer : leader->peers) {
        if (peer.left || gone(peer.id) || base::contains(row_.offline, peer.id)) continue;
        // The measured lag swings between the follower's delay and twice that.
        const InstantMs late_ms = 2 * options_.slow_ms;
        const InstantMs lag = lag_ms(*leader, peer, now);
        if (lag < late_ms && (peer.attached || peer.in_isr)) return {};
        holds_up = holds_up || peer.in_isr;
        trailing.emplace_back(peer.id, std::max(lag, late_ms));
    }
    if (!holds_up) trailing.clear();
    return trailing;
}

/// Whether enough are in sync that are neither slow nor damaged.
bool Replica::can_spare_the_slow(const Leader& leader, InstantMs now) const {
    const auto fast = std::ranges::count_if(leader.peers, [&](const Peer& p) {
        return p.attached && !p.is_slow() && is_intact_member(leader, p, now);
    });
    return static_cast<size_t>(fast) + (damaged_ || slow_ ? 0 : 1) >= min_fast_replicas();
}

}  // namespace replica

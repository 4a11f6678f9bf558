// The leader's part: who joins the ISR and who leaves it, by leave of the controller.
#include <algorithm>

#include "replication/replica/replica.h"

namespace replica {

/// It holds all that is committed here, and all that the leaders before may have committed: that
/// ended before this epoch's start (KAFKA-7128). And it shows nothing that was deleted.
bool Replica::may_join(const Leader& leader, const Peer& peer) const {
    const Broker* broker = known(peer.id);
    const Offset needs = std::max(high_watermark_, leader.epoch_start);
    const Offset has = safe_end(peer);
    return peer.attached && broker && broker->active && is_process(peer.id, peer.broker_epoch) &&
           has >= needs && has_deleted(peer);
}

/// The time since it last had the whole log, or since this leader began to wait for that.
InstantMs Replica::lag_ms(const Leader& leader, const Peer& peer, InstantMs now) const {
    return safe_end(peer) < leader.end ? now - peer.caught_up.value_or(peer.marked_at) : 0;
}

bool Replica::lags(const Leader& leader, const Peer& peer, InstantMs now) const {
    const auto most =
        peer.attached ? options_.lag_max_ms : std::min(options_.lost_max_ms, options_.lag_max_ms);
    return lag_ms(leader, peer, now) > most;
}

/// Whether it should be in the ISR.
bool Replica::belongs(const Leader& leader, const Peer& peer, InstantMs now) const {
    if (peer.in_isr) return !peer.left && !lags(leader, peer, now);
    // Below min.insync.replicas the high watermark stands still, so reaching it says nothing about
    // the follower's pace. Half the limit, as the measured lag of a follower that is steadily
    // behind swings between its delay and twice that (see Peer::caught_up).
    return may_join(leader, peer) && lag_ms(leader, peer, now) <= options_.lag_max_ms / 2;
}

/// Whether it is in the ISR, belongs there, and has an undamaged log.
bool Replica::is_intact_member(const Leader& leader, const Peer& peer, InstantMs now) const {
    return peer.in_isr && !peer.damaged && belongs(leader, peer, now);
}

/// Whether enough are in sync whose logs are whole. Who is about to join does not count yet.
bool Replica::can_spare_the_damaged(const Leader& leader, InstantMs now) const {
    const auto whole = std::ranges::count_if(
        leader.peers, [&](const Peer& p) { return is_intact_member(leader, p, now); });
    return static_cast<size_t>(whole) + (damaged_ ? 0 : 1) >= least_in_sync();
}

/// Why it should leave the ISR, as it is now.
IsrChange Replica::leaving(const Leader& leader, const Peer& peer, InstantMs now) const {
    if (peer.left) return {peer.id, Cause::stepped_down};
    if (lags(leader, peer, now))
        return {peer.id, peer.attached ? Cause::fell_behind : Cause::disconnected,
                lag_ms(leader, peer, now)};
    if (peer.damaged) return {peer.id, Cause::corrupt_log};
    return {peer.id, peer.slow_disk ? Cause::slow_disk : Cause::slow};
}

/// Why it has left the ISR, by a row that is in force: the controller fences whom it will, whatever
/// was proposed here.
IsrChange Replica::left(const Peer& peer) const {
    const auto why = gone(peer.id);
    if (why && *why != Cause::fenced) return {peer.id, *why};
    if (peer.broker_epoch >= 0 && !is_process(peer.id, peer.broker_epoch))
        return {peer.id, Cause::restarted};  // fenced until it has caught up with the metadata
    if (std::ranges::find(row_.offline, peer.id) != row_.offline.end())
        return {peer.id, Cause::stepped_down};
    const IsrChange fenced{peer.id, Cause::fenced};
    return why ? fenced : peer.leaves.value_or(fenced);
}

/// Whether the ISR should be another one. Called with every acknowledgement.
void Replica::review(Leader& leader, Effects& e, InstantMs now) {
    // Alone in the ISR it has nobody to lead in its place: who could is let in first.
    const bool somebody_may_join =
        row_.isr.size() < 2 && std::ranges::any_of(leader.peers, [&](const Peer& p) {
            return !p.in_isr && belongs(leader, p, now);
        });
    if (gives_up() && !somebody_may_join) return resign(e, now);
    if (leader.pending || now < leader.propose_from) return;
    const bool spare = can_spare_the_damaged(leader, now);
    const bool any_slow = slow_ || std::ranges::any_of(leader.peers, &Peer::is_slow);
    const bool spare_slow = any_slow && can_spare_the_slow(leader, now);
    const auto wanted = [&](const Peer& p) {
        return belongs(leader, p, now) && !(spare && p.damaged) && !(spare_slow && p.is_slow());
    };
    const bool same =
        std::ranges::all_of(leader.peers, [&](const Peer& p) { return wanted(p) == p.in_isr; });
    if (same && spare && damaged_) return resign(e, now);
    if (same && spare_slow && slow_) return resign(e, now);
    // What it resigned by, and does not mean any more, may be taken yet: a new row ends that.
    if (same && !row_.recovering && !resigns()) return;
    std::vector<BrokerId> isr;
    for (const BrokerId id : row_.replicas) {
        const auto peer = std::ranges::find(leader.peers, id, &Peer::id);
        if (peer == leader.peers.end() || wanted(*peer)) isr.push_back(id);
        else if (peer->in_isr) peer->leaves = leaving(leader, *peer, now);
    }
    propose(leader, isr, e, now);
}

Proposal Replica::proposal_of(const std::vector<BrokerId>& isr) {
    Proposal proposal{.number = ++proposals_,
                      .epoch = row_.epoch,
                      .version = row_.version,
                      .broker_epoch = self_.epoch,
                      .isr = {}};
    for (const BrokerId id : isr) {
        const Broker* broker = known(id);
        proposal.isr.push_back({id, broker ? broker->epoch : -1});
    }
    return proposal;
}

void Replica::propose(Leader& leader, const std::vector<BrokerId>& isr, Effects& e, InstantMs now) {
    for (auto& peer : leader.peers)
        if (std::ranges::find(isr, peer.id) != isr.end() && !peer.in_isr) peer.proposed = true;
    e.propose = proposal_of(isr);
    leader.pending = Pending{.proposal = *e.propose, .sent_at = now};
}

void Replica::send_again(Leader& leader, Effects& e, InstantMs now) {
    if (gives_up() && row_.isr.size() > 1) return;
    if (!leader.pending || now - leader.pending->sent_at < options_.retry_ms) return;
    leader.pending->sent_at = now;
    e.propose = leader.pending->proposal;
}

/// It can't do its part, but the row has it lead: asks that another one does, until the row says
/// so. What was proposed before may be taken yet, so the maximal ISR stays as it is.
void Replica::resign(Effects& e, InstantMs now) {
    if (row_.leader != self_.id || row_.replicas.size() < 2 || !is_process(self_.id, self_.epoch))
        return;
    if (resigned_ && resigned_->first == row_.version &&
        now - resigned_->second < options_.retry_ms)
        return;
    resigned_ = {row_.version, now};
    auto others = row_.isr;
    std::erase(others, self_.id);
    e.propose = proposal_of(others);
}

Effects Replica::answered(uint64_t proposal, Answer answer, InstantMs now) {
    Effects e;
    auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr || !leader->pending || leader->pending->proposal.number != proposal)
        return e;
    // Whatever else the answer is: as long as the row stays, what was proposed may have been taken.
    if (answer != Answer::ineligible) return e;
    leader->pending.reset();
    leader->propose_from = now + options_.retry_ms;
    // A copy that is still on its way could be taken when all are eligible again, and nobody here
    // would know. The same ISR proposed once more makes a new row, which no copy fits.
    if (std::ranges::any_of(leader->peers, [](const Peer& p) { return p.proposed; }))
        propose(*leader, row_.isr, e, now);
    return e;
}

}  // namespace replica

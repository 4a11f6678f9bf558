#include <algorithm>

#include "common/base/check.h"
#include "controller/raft/quorum.h"
#include "controller/raft/raft.h"

namespace raft {

void Raft::restart_election_timer() {
    elapsed_ = 0;
    const int ticks =
        starting_ ? std::max(options_.election_ticks / 5, 1) : options_.election_ticks;
    // Drawn anew each time, so that two that campaigned against each other soon don't.
    timeout_ = ticks + random_.below(ticks);
}

/// One that was removed campaigns on until that is committed: the others may need the entries that
/// only it has, the removal among them (Raft thesis §4.2.2).
bool Raft::may_campaign() const {
    return log_.may_vote(options_.self, committed_) && !pending_.installing() && !stalled() &&
           !lost();
}

void Raft::campaign(bool pre, bool forced) {
    if (!pre) {
        state_ = {state_.term + 1, options_.self};
        pending_.drop_promises();
        starting_ = false;  // a real election waits for disks
    }
    std::optional<Votes> votes;
    if (!pre) votes.emplace();
    else if (auto* before = std::get_if<Candidate>(&role_)) votes = std::move(before->votes);
    role_ = Candidate{pre, forced, std::move(votes)};
    restart_election_timer();
    const VoteRequest request{log_.last_position(), pre, forced};
    for (const auto& [member, address] : configuration().voters) {
        if (member == options_.self) continue;
        // The request says what this log holds, and a vote for it binds others: both the log and
        // the term must outlive a crash before it leaves.
        if (pre) messages_.push_back(message(member, state_.term + 1, request));
        else promise(member, request);
    }
    count_votes();
}

void Raft::gone(const Member& leader) {
    auto* follower = std::get_if<Follower>(&role_);
    if (!failure_.ok() || !follower || follower->leader != leader) return;
    auto early = std::move(follower->early);
    role_ = Follower{};
    elapsed_ = 0;
    // One after the other, so that they don't campaign against each other; and the first only when
    // the others may have noticed too.
    constexpr int64_t apart = 3;
    timeout_ = 1;
    for (const auto& [member, address] : configuration().voters)
        if (member < options_.self && member != leader) timeout_ += apart;
    // Whoever noticed first has asked already, and does not ask again before its own election
    // timeout.
    if (early) step(*std::move(early));
}

void Raft::count_votes() {
    auto& candidate = std::get<Candidate>(role_);
    const bool own_vote = pending_.durable_state() == state_;
    const auto decided = [&](const Votes& votes, bool way, bool own) {
        const auto voted = [&](const Member& m) {
            if (m == options_.self) return own;
            const auto vote = votes.find(m);
            return vote != votes.end() && vote->second == way;
        };
        return majority_of(configuration(), voted);
    };
    if (candidate.votes && decided(*candidate.votes, true, own_vote)) return become_leader();
    if (candidate.pre && decided(candidate.pre_votes, true, true))
        return campaign(false, candidate.forced);
    if (decided(candidate.pre ? candidate.pre_votes : *candidate.votes, false, false))
        become_follower(state_.term, std::nullopt);
}

void Raft::become_leader() {
    Leader fresh;
    fresh.uncommitted_bytes = log_.bytes(committed_ + 1, log_.last() + 1);
    auto& leader = role_.emplace<Leader>(std::move(fresh));
    elapsed_ = 0;
    configuration_appended(leader);
    append_own(leader, EntryKind::empty, {});
    broadcast_append(leader);
}

/// Whether a leader is there, or was less than the shortest election timeout ago.
bool Raft::heard_leader() const {
    if (leads()) return true;
    const auto* follower = std::get_if<Follower>(&role_);
    return follower && follower->leader && elapsed_ < options_.election_ticks;
}

void Raft::on(const Message& m, const VoteRequest& request) {
    // Entries may have been committed on the strength of an acknowledgement that was forgotten.
    const auto mine = lost().value_or(log_.last_position());
    const bool fresh = up_to_date(request.last, mine);
    if (request.pre) {
        const bool granted = fresh && m.term > state_.term;
        // Granted for the term that was asked about; refused with this member's own.
        messages_.push_back(
            message(m.from, granted ? m.term : state_.term, VoteReply{granted, true}));
        return;
    }
    const bool free = !state_.vote || *state_.vote == m.from;
    if (!fresh || !free) return send(m.from, VoteReply{false, false});
    state_.vote = m.from;
    if (std::holds_alternative<Candidate>(role_)) role_ = Follower{};  // ends its own pre-vote
    if (std::exchange(starting_, false)) restart_election_timer();
    elapsed_ = 0;
    promise(m.from, VoteReply{true, false});
}

void Raft::on(const Message& m, const VoteReply& reply) {
    auto* candidate = std::get_if<Candidate>(&role_);
    if (!candidate || (reply.pre ? !candidate->pre : !candidate->votes)) return;
    const bool asked = reply.pre && reply.granted ? m.term == state_.term + 1 : true;
    if (!asked) return;
    (reply.pre ? candidate->pre_votes : *candidate->votes)[m.from] = reply.granted;
    count_votes();
}

void Raft::on(const Message& m, const TimeoutNow&) {
    const auto* follower = std::get_if<Follower>(&role_);
    if (follower && follower->leader == m.from && may_campaign()) campaign(false, true);
}

}  // namespace raft

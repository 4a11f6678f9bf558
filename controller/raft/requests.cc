#include "controller/raft/quorum.h"
#include "controller/raft/raft.h"

namespace raft {

std::optional<Refusal> Raft::read(uint64_t context) {
    if (!failure_.ok()) return Refusal::halted;
    auto* leader = std::get_if<Leader>(&role_);
    if (!leader) return Refusal::not_leader;
    if (leader->reads.size() >= options_.most_reads) return Refusal::too_much_waiting;
    leader->reads.add(context);
    serve_reads(*leader);
    return std::nullopt;
}

/// Answers the reads of the round that a majority has confirmed, and starts the next.
void Raft::serve_reads(Leader& leader) {
    const auto answered = [&](const Member& m) {
        return m == options_.self ? leader.reads.round() : leader.peers.at(m).round;
    };
    leader.reads.confirm(reached_by_majority(configuration(), answered), read_results_);
    // Until an entry of this term is committed, entries that an earlier leader committed may not be
    // known to be so.
    if (!leader.reads.due() || !committed_in_term()) return;
    leader.reads.start(committed_);
    broadcast_heartbeat(leader);
    // Alone it need not wait for anybody.
    leader.reads.confirm(reached_by_majority(configuration(), answered), read_results_);
}

std::optional<Refusal> Raft::transfer(const Member& to) {
    if (const auto refusal = refuses_proposals()) return refusal;
    auto& leader = std::get<Leader>(role_);
    if (to == options_.self || !configuration().has_voter(to)) return Refusal::impossible_change;
    if (!leader.peers.at(to).replicates() || !heard_recently(leader, to))
        return Refusal::not_caught_up;
    leader.transfer = Transfer{to, now_ + options_.election_ticks};
    continue_transfer(leader);
    return std::nullopt;
}

/// The others can commit without this member, but it applies only what it has written itself.
void Raft::transfer_if_slow(Leader& leader) {
    const auto& voters = configuration().voters;
    const auto others = std::ranges::count_if(voters, [&](const auto& voter) {
        return voter.first != options_.self && heard_recently(leader, voter.first);
    });
    // Voters that are away are not slow, so a write is timed from their return.
    if (const auto write = leader.disk.awaits_peers(); write && 2 * others <= std::ssize(voters)) {
        leader.disk.discard();
        leader.disk.appended(*write, now_);
    }
    if (options_.stalled_write_ticks == 0 || leader.transfer ||
        leader.disk.late_for(late_write_ticks(), now_) < options_.stalled_write_ticks)
        return;
    std::optional<Member> best;
    for (const auto& [member, progress] : leader.peers)
        if (configuration().has_voter(member) && heard_recently(leader, member) &&
            (!best || progress.match > leader.peers.at(*best).match))
            best = member;
    if (!best || transfer(*best)) return;
    leader.transfer->for_slow_disk = true;
    // Should the transfer fail, proposals are accepted until the disk has been late again.
    leader.disk = {};
    if (pending_.durable() >= committed_) return;
    leader.disk.appended(committed_, now_);
    leader.disk.peers_reached(committed_, now_);
}

std::optional<Member> Raft::relieved_by() const {
    const auto* leader = std::get_if<Leader>(&role_);
    if (!leader || !leader->transfer || !leader->transfer->for_slow_disk) return std::nullopt;
    return leader->transfer->to;
}

/// The member is asked to campaign once its log is complete; it stays so, as nothing is proposed.
void Raft::continue_transfer(Leader& leader) {
    if (!leader.transfer) return;
    const auto peer = leader.peers.find(leader.transfer->to);
    if (peer != leader.peers.end() && peer->second.match == log_.last())
        send(peer->first, TimeoutNow{});
}

}  // namespace raft

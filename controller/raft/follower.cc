#include <algorithm>

#include "common/base/check.h"
#include "common/base/crc32c.h"
#include "controller/raft/raft.h"

namespace raft {

/// A message of this term's leader has come.
void Raft::follow(const Member& leader) {
    CHECK(!leads()) << "two leaders in term " << state_.term;
    auto* follower = std::get_if<Follower>(&role_);
    if (!follower || follower->leader != leader) role_ = Follower{leader};
    elapsed_ = 0;
    starting_ = false;
    // It was taken for gone, and is not.
    if (timeout_ < options_.election_ticks) restart_election_timer();
}

void Raft::on(const Message& m, const Append& append) {
    follow(m.from);
    const Index end = append.prev.index + static_cast<Index>(append.entries.size());
    if (append.prev.index <= committed_) {
        const Index at = std::min(end, committed_);
        const auto count = static_cast<size_t>(at - append.prev.index);
        if (halt_if_diverged({at, count > 0 ? append.entries[count - 1].term : append.prev.term}))
            return;
    }
    // What is committed is the leader's, and may be compacted already.
    if (end <= committed_) return promise(m.from, AppendReply{true, committed_, {}});
    const Index known = std::max<Index>(committed_ - append.prev.index, 0);
    if (known == 0 && log_.term_at(append.prev.index) != append.prev.term) {
        const auto hint = log_.newest_of_term(append.prev.index - 1, append.prev.term);
        return send(m.from, AppendReply{false, append.prev.index, hint});
    }
    append_new(append.prev.index, append.entries, static_cast<size_t>(known));
    commit_to(std::min(append.commit, end));
    promise(m.from, AppendReply{true, end, {}});
}

/// Appends those of the entries that are new, from the first on where the logs part. `entries` come
/// after `prev`; the first `from` of them are known to be here.
void Raft::append_new(Index prev, const std::vector<Entry>& entries, size_t from) {
    Index at = prev + 1 + static_cast<Index>(from);
    // A second message with the same entries must not remove those that came after them.
    for (; from < entries.size() && log_.term_at(at) == entries[from].term; ++from) ++at;
    if (from == entries.size()) return;
    CHECK(at > committed_) << "the leader's log is another one below what is committed";
    if (at <= log_.last()) log_.truncate(at);
    pending_.changed_from(at);
    for (; from < entries.size(); ++from) log_.append(entries[from]);
}

/// Halts if the leader has another entry at an index that is committed here. Only the vote of a
/// member that has forgotten that entry can elect such a leader. The applied state can't be undone.
bool Raft::halt_if_diverged(const Position& leaders_entry) {
    if (leaders_entry.index > committed_) return false;
    const auto own = log_.term_at(leaders_entry.index);
    if (own ? *own == leaders_entry.term : leaders_entry.term <= log_.snapshot().term) return false;
    halt(base::data_loss(
        "the active controller lacks entry " + std::to_string(leaders_entry.index) +
        ", which is committed on this node: it was elected by a node that was started from an "
        "older copy of its directories. Empty all log directories of this node and start it "
        "again: it joins as a new member"));
    return true;
}

void Raft::on(const Message& m, const Heartbeat& heartbeat) {
    follow(m.from);
    if (!heartbeat.acknowledged) return on_heartbeat_without_position(m, heartbeat);
    const auto& [index, term] = *heartbeat.acknowledged;
    if (index > committed_ && log_.term_at(index) != term) return report_lost_entries(m, heartbeat);
    // The leader tells only of what this member has acknowledged to it.
    commit_to(std::min(heartbeat.commit, log_.last()));
    send(m.from, HeartbeatReply{heartbeat.round});
}

/// An older leader never resends what was acknowledged to it.
void Raft::on_heartbeat_without_position(const Message& m, const Heartbeat& heartbeat) {
    if (heartbeat.commit > log_.last())
        return halt(base::data_loss(
            "it ends at entry " + std::to_string(log_.last()) +
            ", but this node has acknowledged " + std::to_string(heartbeat.commit) +
            ": it was started from an older copy of its directories, and the active controller "
            "runs a version of Moldau that can't resend the entries. Run moldau controller "
            "transfer, or empty all log directories of this node; then start it again"));
    // Only a log that ends in the leader's term is known to be a prefix of the leader's. Any other
    // learns the commit index from the appends that it still needs.
    if (log_.last_position().term == m.term) commit_to(heartbeat.commit);
    send(m.from, HeartbeatReply{heartbeat.round});
}

/// This member was restored from an older copy. Nothing is committed: the tail of the copy may be
/// entries that were replaced later.
void Raft::report_lost_entries(const Message& m, const Heartbeat& heartbeat) {
    // Heartbeats may arrive out of order.
    if (up_to_date(*heartbeat.acknowledged, forgotten_)) forgotten_ = *heartbeat.acknowledged;
    // It may have forgotten its vote too, and a second one could elect a second leader.
    if (!state_.vote) state_.vote = m.from;
    send(m.from, HeartbeatReply{heartbeat.round, true});
}

void Raft::on(const Message& m, const SnapshotChunk& chunk) {
    follow(m.from);
    if (pending_.installing()) return;  // its reply follows
    const auto& at = chunk.snapshot.position;
    if (halt_if_diverged(at)) return;
    if (at.index <= committed_) return promise(m.from, AppendReply{true, committed_, {}});
    if (log_.term_at(at.index) == at.term) {  // it holds what the snapshot holds
        commit_to(at.index);
        return promise(m.from, AppendReply{true, at.index, {}});
    }
    const bool same = receiving_ && receiving_->from == m.from && receiving_->term == m.term &&
                      receiving_->snapshot == chunk.snapshot;
    if (!same && chunk.number == 0) receiving_ = Receiving{m.from, m.term, chunk.snapshot, 0};
    else if (!same || chunk.number > receiving_->next) return refuse_snapshot(m, chunk);
    if (chunk.number == receiving_->next) {
        if (base::crc32c(base::as_bytes(chunk.bytes)) != chunk.crc)
            return refuse_snapshot(m, chunk);
        pending_.receive({chunk.snapshot, chunk.number, chunk.bytes});
        ++receiving_->next;
        if (chunk.last) {
            install(chunk.snapshot);
            return promise(m.from, AppendReply{true, at.index, {}});
        }
    }
    promise(m.from, SnapshotReply{at.index, receiving_->next});
}

/// A part is missing or damaged: nothing that was received is trusted any more.
void Raft::refuse_snapshot(const Message& m, const SnapshotChunk& chunk) {
    receiving_.reset();
    pending_.discard_received();
    promise(m.from, SnapshotReply{chunk.snapshot.position.index, 0});
}

void Raft::install(const SnapshotInfo& snapshot) {
    receiving_.reset();
    pending_.install(snapshot);
    log_.reset(snapshot);
    commit_to(snapshot.position.index);
}

}  // namespace raft

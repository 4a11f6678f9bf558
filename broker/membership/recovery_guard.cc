#include "broker/membership/recovery_guard.h"

#include <chrono>
#include <thread>

#include "absl/strings/str_join.h"
#include "broker/membership/formation.h"
#include "broker/membership/peer_query.h"
#include "controller/quorum/log_scan.h"
#include "controller/quorum/recovery.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

base::Status ahead_of_recovery(const raft::Recovery& recovery, const raft::Position& last) {
    return base::precondition(fmt::format(
        "the quorum was recovered from node {} at entry {} of epoch {}, and may lack metadata that "
        "this node has: its log ends at entry {} of epoch {}. Nothing was deleted.\n"
        "To keep this node's metadata, stop all nodes and run here: moldau controller recover "
        "--config FILE\n"
        "To discard it and keep the records: moldau controller rejoin --config FILE",
        recovery.founder.id, recovery.base.index, recovery.base.term, last.index, last.term));
}

}  // namespace

base::Status RecoveryGuard::check_at_start(quorum::LogStore::Opened& opened, io::Shard& home,
                                           const controller::rpc::ClientOptions& options,
                                           const std::function<bool()>& stopping) {
    ASSIGN_OR_RETURN(row_, quorum::load_recovery(store_));
    if (opened.stored.last == 0 || settings_.cluster.listen.empty()) return base::ok();
    controller::rpc::Client client(home, options);
    base::Status found = await_new_quorum(opened, client, home, stopping);
    client.stop();
    if (!found.ok() || !row_.superseded()) return found;
    spdlog::warn("[node {}] the quorum was recovered from node {}: rejoining as a new member",
                 settings_.id.value, row_.latest.founder.id);
    const quorum::rows::Member member{new_member(settings_), opened.log->cluster_id()};
    RETURN_IF_ERROR(quorum::write_rejoining_log(store_, row_.latest, member));
    ASSIGN_OR_RETURN(row_, quorum::load_recovery(store_));
    ASSIGN_OR_RETURN(opened, open_metadata_log(store_, settings_, member.cluster_id));
    return base::ok();
}

/// Returns after one round if there is no new quorum. While that is down, the log here may be the
/// last copy of the metadata, so it is kept.
base::Status RecoveryGuard::await_new_quorum(const quorum::LogStore::Opened& opened,
                                             controller::rpc::Client& client, io::Shard& home,
                                             const std::function<bool()>& stopping) {
    constexpr std::chrono::milliseconds pause{250};
    constexpr int log_every = 20;
    ASSIGN_OR_RETURN(const auto end, quorum::log_end(opened));
    const auto peers = known_peers(settings_, end.configuration);
    const auto request = probe_request(opened.log->self(), settings_);
    const std::string& cluster_id = opened.log->cluster_id();
    // An ordinary restart does not wait for peers that are silent.
    const auto serves = [&](const controller::rpc::JoinReply& reply) {
        return reply.cluster_id == cluster_id && reply.has_leader && reply.recovery == row_.latest;
    };
    for (int64_t round = 0; !stopping(); ++round) {
        bool serving = false;
        for (const auto& [id, reply] : query_peers(client, home, peers, request, serves)) {
            if (!reply.ok() || reply->cluster_id != cluster_id) continue;
            if (reply->recovery.supersedes(row_.latest, !row_.superseded())) {
                RETURN_IF_ERROR(save_latest(reply->recovery));
                serving = false;
            }
            serving = serving || serves(*reply);
        }
        if (!row_.superseded()) return base::ok();
        if (!row_.may_discard && !row_.latest.covers(row_.current, end.position))
            return ahead_of_recovery(row_.latest, end.position);
        if (serving) return base::ok();
        if (round % log_every == 0)
            spdlog::info("waiting for the quorum that was recovered from node {}",
                         row_.latest.founder.id);
        std::this_thread::sleep_for(pause);
    }
    return absl::CancelledError("stopped while it queried the other nodes");
}

base::Status RecoveryGuard::save_latest(const raft::Recovery& recovery) {
    row_.latest = recovery;
    row_.may_discard = false;
    return quorum::save_recovery(store_, row_);
}

base::Status RecoveryGuard::observe(const controller::rpc::JoinReply& reply, bool log_is_empty) {
    if (reply.last == raft::Position{}) blank_peers_[reply.self.id] = reply.self;
    else blank_peers_.erase(reply.self.id);
    if (!reply.recovery.supersedes(row_.current, false)) return base::ok();
    if (log_is_empty) row_.current = reply.recovery;
    RETURN_IF_ERROR(save_latest(reply.recovery));
    if (log_is_empty) return base::ok();
    return absl::AbortedError(
        fmt::format("the quorum was recovered from node {}. Start this node again to rejoin it",
                    reply.recovery.founder.id));
}

std::string RecoveryGuard::lost_majority(const raft::Configuration& configuration) const {
    std::vector<int32_t> lost;
    for (const auto& [voter, address] : configuration.voters)
        if (const auto peer = blank_peers_.find(voter.id);
            peer != blank_peers_.end() && peer->second != voter)
            lost.push_back(voter.id);
    if (lost.empty() || configuration.voters.size() - lost.size() >= configuration.majority())
        return "";
    return fmt::format(
        "The majority is lost: controllers with empty disks ({}) can't vote. Bring back their old "
        "disks, or stop a surviving node and run there: moldau controller recover --config FILE "
        "--dry-run",
        absl::StrJoin(lost, ", "));
}

base::Status RecoveryGuard::finish_rejoin() {
    row_.rejoining = false;
    return quorum::save_recovery(store_, row_);
}

}  // namespace broker

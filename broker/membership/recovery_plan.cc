#include "broker/membership/recovery_plan.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "common/metadata/partition_state.h"

namespace broker {

namespace {

RecoveryPlan::PeerState peer_state(const std::optional<raft::Position>& last,
                                   const Survivor& survivor) {
    using enum RecoveryPlan::PeerState;
    if (!last) return unknown;
    if (last->index == 0) return empty;
    return raft::up_to_date(survivor.end.position, *last) ? covered : ahead;
}

base::Status check_recovery(const Survivor& survivor,
                            const std::vector<controller::rpc::JoinReply>& running) {
    const auto& configuration = survivor.end.configuration;
    size_t voters = configuration.has_voter(survivor.self) ? 1 : 0;
    int32_t best = survivor.self.id;
    raft::Position newest = survivor.end.position;
    for (const auto& peer : running) {
        if (peer.has_leader)
            return base::precondition(absl::StrCat("node ", peer.self.id,
                                                   " has an active controller, so a recovery would "
                                                   "split the cluster\nStart this node instead."));
        if (configuration.has_voter(peer.self)) ++voters;
        if (!peer.last || raft::up_to_date(newest, *peer.last)) continue;
        best = peer.self.id;
        newest = *peer.last;
    }
    if (voters >= configuration.majority() && !survivor.recovery.superseded())
        return base::precondition(
            absl::StrCat("the majority is not lost: ", voters, " of ", configuration.voters.size(),
                         " voters have their disks\nStart this node instead."));
    if (best == survivor.self.id) return base::ok();
    return base::precondition(absl::StrCat(
        "node ", best, " has newer metadata than this node\nStop it, and run this command there."));
}

void classify_partitions(const Survivor& survivor, RecoveryPlan& plan) {
    std::set<int32_t> intact{survivor.self.id};
    for (const auto& peer : plan.peers)
        if (peer.last && peer.last->index > 0) intact.insert(peer.id);
    const auto survives = [&](base::BrokerId id) { return intact.contains(id.value); };
    for (const auto& [name, topic] : survivor.image->topics()) {
        for (const auto& p : topic->partitions) {
            if (std::ranges::any_of(metadata::last_complete_replicas(*p), survives)) {
                ++plan.in_sync;
                continue;
            }
            auto& list = std::ranges::any_of(p->replicas, survives) ? plan.out_of_sync
                                                                    : plan.without_replica;
            list.push_back(absl::StrCat(name, "-", p->index));
        }
    }
}

}  // namespace

RecoveryPlan plan_recovery(const Survivor& survivor, const JoinReplies& peers) {
    const auto& configuration = survivor.end.configuration;
    RecoveryPlan plan;
    plan.number = survivor.recovery.latest.number + 1;
    std::vector<controller::rpc::JoinReply> running;
    for (const auto& [id, reply] : peers) {
        const auto member = configuration.find_id(id);
        RecoveryPlan::Peer peer{.id = id, .voter = member && configuration.has_voter(*member)};
        if (reply.ok() && reply->cluster_id.empty()) {
            peer.last = raft::Position{};
        } else if (reply.ok() && reply->cluster_id == survivor.image->cluster_id() &&
                   reply->self.id == id) {
            peer.last = reply->last;
            plan.number = std::max(plan.number, reply->recovery.number + 1);
            running.push_back(*reply);
        }
        peer.state = peer_state(peer.last, survivor);
        if (!peer.last)
            peer.why_unknown = reply.ok() ? "an older release, or another node or cluster"
                                          : base::message(reply.status());
        plan.peers.push_back(peer);
    }
    classify_partitions(survivor, plan);
    plan.refusal = check_recovery(survivor, running);
    return plan;
}

}  // namespace broker

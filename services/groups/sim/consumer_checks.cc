// The invariants that hold at all times, judged by requests, responses and the durable log.
#include <algorithm>

#include "common/base/sim/exemption.h"
#include "common/kafka/consumer_assignment.h"
#include "services/groups/sim/consumer_simulation.h"

namespace groups::sim {

using kafka::ErrorCode;

namespace {

// A claim is void once its member is removed, or a late request of it has been served.
base::sim::Exemption void_reader("partitions given while a client without a claim reads them",
                                 1500);
base::sim::Exemption void_commit("rejected commits of a reader without a claim", 900);
base::sim::Exemption static_zombie("commits of a static member's former epoch", 5);

}  // namespace

void ConsumerSimulation::arrived(RequestId id, const Call& call) {
    if (call.kind == Call::other) return;
    if (is_late(call)) claims_.void_member(call.member_id, id - 1);
    MembershipHarness::arrived(id, call);
    if (call.kind == Call::join) {
        removals_.joining(call.member_id, id, world_.now());
        last_rebalance_step_ = world_.now();
    }
    if (call.kind != Call::consumer_heartbeat || call.generation != 0) return;
    claims_.forget_epochs(call.member_id);
    if (const auto* classic = groups_->find_classic(group_id)) {
        removals_.upgrading(*classic);
        classic_assignments_ = classic->assignments();
        classic_generation_ = classic->generation();
    }
}

void ConsumerSimulation::decided(const Effects& effects) {
    const auto* group = groups_->find_consumer(group_id);
    if (std::exchange(is_consumer_group_, group != nullptr) != (group != nullptr)) {
        world_.trace("it is %s consumer group now", group != nullptr ? "a" : "no");
        const auto* classic = groups_->find_classic(group_id);
        totals_.downgrades += classic != nullptr && !classic->members().empty() ? 1 : 0;
        totals_.upgrades += classic_assignments_.empty() ? 0 : 1;
        // The request under way, which may have created the group, is the first that counts.
        claims_.void_all(last_request_ - (group != nullptr ? 1 : 0));
        for (const auto& [member, assignment] : classic_assignments_)
            claims_.give(member, last_request_, classic_generation_, by_id(assignment));
    }
    classic_assignments_.clear();
    for (const auto& member : removed_members(effects)) claims_.void_member(member, last_request_);
}

void ConsumerSimulation::check_answer(const Answer& outgoing, const Call& call) {
    if (const auto* response = std::get_if<kafka::ConsumerGroupHeartbeatResponse>(&outgoing.body)) {
        if (const auto given = check_heartbeat(outgoing.to, call, *response))
            check_given(response->member_id.value_or(""), outgoing.to, response->member_epoch,
                        *given);
    } else if (forbidden_.erase(outgoing.to) == 0) {
        return;  // a classic group has served it
    } else if (const auto* sync = std::get_if<kafka::SyncGroupResponse>(&outgoing.body)) {
        check_sync(outgoing.to, call, *sync);
    } else if (const auto* join = std::get_if<kafka::JoinGroupResponse>(&outgoing.body)) {
        if (join->error_code != ErrorCode::none) return;
        removals_.heard_from(join->member_id, call.served_at);
        if (!stored_.assigned(join->member_id, join->generation_id, std::nullopt))
            broken(join->member_id + " was given a generation that is not durable");
    } else if (const auto* classic = std::get_if<kafka::HeartbeatResponse>(&outgoing.body)) {
        if (classic->error_code == ErrorCode::none ||
            classic->error_code == ErrorCode::rebalance_in_progress)
            removals_.heard_from(call.member_id, call.served_at);
    }
}

void ConsumerSimulation::check_sync(RequestId id, const Call& call,
                                    const kafka::SyncGroupResponse& response) {
    if (response.error_code != ErrorCode::none) return;
    removals_.heard_from(call.member_id, call.served_at);
    removals_.synced(call.member_id, id);
    if (!stored_.assigned(call.member_id, call.generation, std::nullopt))
        broken(call.member_id + " synced in a generation that is not durable");
    claims_.interrupt(call.member_id);
    // After a change of the cluster, a name may stand for another topic.
    if (call.cluster_version == cluster_.version())
        check_given(call.member_id, id, call.generation, by_id(response.assignment));
    else claims_.forget_epochs(call.member_id);
}

PartitionSet ConsumerSimulation::by_id(const base::Bytes& classic_assignment) const {
    PartitionSet set;
    for (const auto& [name, index] : kafka::assigned_partitions(classic_assignment))
        if (const auto topic = cluster_.topic(name)) set.push_back({topic->id, index});
    return sorted_set(std::move(set));
}

/// No partition has two owners.
void ConsumerSimulation::check_given(const std::string& member, RequestId id, int32_t epoch,
                                     const PartitionSet& partitions) {
    world_.trace("%s is given %zu partitions in epoch %d", member.c_str(), partitions.size(),
                 epoch);
    if (!claims_.give(member, id, epoch, partitions)) return;

    for (const auto& slot : slots_) {
        const auto& other = slot.consumer();
        if (other.member_id() == member) continue;
        for (const auto& partition : other.owned()) {
            if (!has(partitions, partition) || !cluster_.topic(partition.topic)) continue;
            if (claims_.has_claim(other.member_id(), partition))
                broken(member + " was given a partition that " + other.member_id() + " reads");
            else void_reader.apply();
        }
    }
}

// ------------------------------------------------------------------------------------- commits

ErrorCode ConsumerSimulation::expected_commit(const kafka::OffsetCommitRequest& request,
                                              int16_t version) {
    const auto* group = groups_->find_consumer(group_id);
    if (group == nullptr) return Harness::expected_commit(request, version);
    const auto member = group->members().find(request.member_id);
    if (version < 9 && member != group->members().end() && !member->second.metadata.classic)
        return ErrorCode::unsupported_version;
    const auto& topic = request.topics[0];
    return expected_commit(*group, request.member_id, request.generation_id_or_member_epoch,
                           {topic.topic_id, topic.partitions[0].partition_index});
}

ErrorCode ConsumerSimulation::expected_commit(const kafka::TxnOffsetCommitRequest& request) {
    const auto* group = groups_->find_consumer(group_id);
    if (group == nullptr) return Harness::expected_commit(request);
    if (request.member_id.empty()) return ErrorCode::none;
    const auto& topic = request.topics[0];
    const auto error =
        expected_commit(*group, request.member_id, request.generation_id_or_member_epoch,
                        {topic.topic_id, topic.partitions[0].partition_index});
    return error == ErrorCode::stale_member_epoch ? ErrorCode::illegal_generation : error;
}

/// KIP-1251, restated. It must also agree with the responses: the commit of a client that reads
/// the partition is accepted, and an older epoch's is rejected once another member was given it.
ErrorCode ConsumerSimulation::expected_commit(const consumer::Group& group,
                                              const std::string& member_id, int32_t epoch,
                                              const base::TopicPartition& partition) {
    if (epoch < 0 && group.is_empty()) return ErrorCode::none;
    const auto member = group.members().find(member_id);
    if (member == group.members().end()) return ErrorCode::unknown_member_id;
    const auto& current = member->second.current;
    const auto stale = member->second.metadata.classic ? ErrorCode::illegal_generation
                                                       : ErrorCode::stale_member_epoch;
    if (epoch >= current.epoch) return epoch == current.epoch ? ErrorCode::none : stale;
    auto since = current.assigned.epoch_of(partition);
    if (!since) since = current.revoking.epoch_of(partition);
    if (since && epoch >= *since) {
        if (!claims_.moved_on(member_id, partition, epoch)) return ErrorCode::none;
        // A static member that returns has its partitions as of epoch 0, as in Kafka.
        if (*since == 0) static_zombie.apply();
        else broken("a zombie's commit counts: " + member_id);
        return ErrorCode::none;
    }
    const bool reads = std::ranges::any_of(slots_, [&](const Slot& slot) {
        return slot.consumer().member_id() == member_id && has(slot.consumer().owned(), partition);
    });
    // A classic member knows topics by name, and a topic may have come back with fewer partitions.
    const auto topic = cluster_.topic(partition.topic);
    const bool exists = topic && partition.index < topic->partitions;
    if (!reads || !exists) return stale;
    if (claims_.has_claim_since(member_id, partition, epoch))
        broken("an owner's commit is rejected: " + member_id);
    else void_commit.apply();
    return stale;
}

}  // namespace groups::sim

// The invariants that consumer groups and share groups have in common.
#include <algorithm>

#include "services/groups/sim/membership_harness.h"

namespace groups::sim {

using kafka::ErrorCode;

bool MembershipHarness::is_late(const Call& call) const {
    const auto newest = newest_request_.find(call.member_id);
    return !call.member_id.empty() && newest != newest_request_.end() &&
           call.sent <= newest->second;
}

void MembershipHarness::arrived(RequestId id, const Call& call) {
    if (call.kind == Call::other) return;
    world_.trace("request %d of '%s' in epoch %d arrives%s", call.kind, call.member_id.c_str(),
                 call.generation, is_late(call) ? " late" : "");
    if (is_late(call)) misreported_.insert(call.member_id);
    else newest_request_[call.member_id] = call.sent;

    const bool is_heartbeat = call.kind == Call::consumer_heartbeat;
    // A LeaveGroup without a member id removes whichever member has the instance id.
    const bool evicts = call.kind == Call::leave && call.member_id.empty();
    if (call.kind == Call::join || evicts || (is_heartbeat && call.generation == 0))
        removals_.caused_by({.displaces_instance = call.instance_id, .classic = !is_heartbeat});
    else if (call.kind == Call::leave || (is_heartbeat && call.generation == consumer::leave_epoch))
        removals_.caused_by({.leaves = call.member_id});
    const auto* members = assigned_members(*groups_, group_id);
    if (members != nullptr && !members->empty())
        forbidden_[id] = is_heartbeat ? forbidden_errors(*members, call) : std::set<ErrorCode>();
}

/// Kafka's rules for the epoch of a heartbeat, restated.
std::set<ErrorCode> MembershipHarness::forbidden_errors(const consumer::Group::Members& members,
                                                        const Call& call) const {
    std::set<ErrorCode> accepted{ErrorCode::unknown_member_id,  ErrorCode::fenced_member_epoch,
                                 ErrorCode::fenced_instance_id, ErrorCode::unreleased_instance_id,
                                 ErrorCode::group_id_not_found, ErrorCode::group_max_size_reached};

    const auto self = members.find(call.member_id);
    if (call.generation == 0 && self == members.end()) {
        const auto holder = std::ranges::find_if(members, [&](const auto& m) {
            return call.instance_id && m.second.metadata.instance_id == call.instance_id;
        });
        const bool full = std::ssize(members) >= membership_.max_size;
        if (holder == members.end()) return full ? std::set{ErrorCode::none} : accepted;
        const bool released =
            holder->second.current.epoch == consumer::away_epoch || holder->second.metadata.classic;
        return released ? accepted : std::set{ErrorCode::none};
    }
    if (self == members.end()) return {ErrorCode::none};
    const auto& current = self->second.current;
    const bool lost_response = call.generation < current.epoch &&
                               call.generation == current.previous_epoch && call.owned &&
                               std::ranges::includes(current.assigned.partitions, *call.owned);
    if (call.generation <= 0 || call.generation == current.epoch || lost_response) return accepted;
    return {ErrorCode::none};
}

std::vector<std::string> MembershipHarness::removed_members(const Effects& effects) {
    for (const auto& event : effects.events)
        world_.trace("group event %d in epoch %d: %s", event.kind, event.generation,
                     event.reason.c_str());
    auto removed =
        removals_.observe(*groups_, group_id, membership_.session_timeout_ms, world_.now());
    if (!removed.ok()) {
        broken(std::string(removed.status().message()));
        return {};
    }
    totals_.removals += removed->size();
    return *std::move(removed);
}

void MembershipHarness::became_durable(const Entry& entry, bool ends_write) {
    const auto record = read(entry);
    if (!record || std::holds_alternative<OffsetRecord>(*record) || entry.committed) return;
    last_rebalance_step_ = world_.now();
    if (auto what = stored_.durable(*record)) broken(*what);
    if (!ends_write) return;
    if (auto what = stored_.end_write()) broken(*what);
}

void MembershipHarness::persisted() {
    if (auto what = ghost_.check_offsets(*groups_)) broken(*what);
    if (groups_->is_writing(group_id) || unfinished_writes_ > 0) return;
    if (auto what = stored_.differs_from(*groups_)) broken(*what);
    if (auto what = ghost_.check_groups(*groups_)) broken(*what);
}

void MembershipHarness::replayed() {
    if (auto what = stored_.differs_from(*groups_)) broken("after loading: " + *what);
    forbidden_.clear();
    removals_.restart();
}

std::optional<PartitionSet> MembershipHarness::check_heartbeat(
    RequestId id, const Call& call, const kafka::ConsumerGroupHeartbeatResponse& response) {
    const auto forbidden = forbidden_.extract(id);
    if (response.error_code == ErrorCode::invalid_request ||
        (!forbidden.empty() && forbidden.mapped().contains(response.error_code)))
        broken("a heartbeat of " + call.member_id + " in epoch " + std::to_string(call.generation) +
               " got error " + std::to_string(static_cast<int>(response.error_code)));
    if (response.error_code != ErrorCode::none || call.generation < 0) return std::nullopt;
    const auto member = response.member_id.value_or(call.member_id);
    const int32_t epoch = response.member_epoch;
    removals_.heard_from(member, call.served_at);
    if (epoch < std::max(call.generation, 1))
        broken("the epoch of " + member + " fell in a response");
    if (response.heartbeat_interval_ms <= 0 ||
        response.heartbeat_interval_ms > membership_.heartbeat_interval_ms)
        broken("a heartbeat interval is out of range");
    std::optional<PartitionSet> partitions;
    if (response.assignment) partitions = partition_set(response.assignment->topic_partitions);
    else if (call.generation == 0) broken("a join got no assignment");
    if (!stored_.assigned(member, epoch, partitions))
        broken(member + " was given an epoch or partitions that are not durable");
    totals_.assignments += partitions ? 1 : 0;
    return partitions;
}

void MembershipHarness::check_at_rest(const std::vector<const Consumer*>& consumers) {
    constexpr int64_t at_rest_ms = 5'000;
    const auto* group = groups_->find(group_id);
    if (group == nullptr || group->state_name() != "Stable")
        return broken("the group has not settled");
    for (const auto* consumer : consumers)
        if (!consumer->settled() || consumer->epoch() != group->generation())
            return broken(consumer->member_id() + " has not settled");
    if (group->member_count() != consumers.size())
        return broken("members that are gone are still there");
    if (world_.now() - last_rebalance_step_ < at_rest_ms)
        return broken("the group keeps rebalancing");
    if (!calls_.empty()) return broken("a request has no response in the end");
    persisted();
    compact();
    Groups fresh(config_, cluster_);
    replay(fresh, 0, log_.size());
    if (auto what = stored_.differs_from(fresh))
        broken("in a replay of the compacted log: " + *what);
}

void MembershipHarness::check_covered(const std::vector<const Consumer*>& consumers,
                                      bool exclusively) {
    PartitionSet subscribed;
    for (const auto& entry : cluster_.topics())
        if (std::ranges::any_of(consumers,
                                [&](const auto* c) { return c->subscribes_to(entry.first); }))
            for (int32_t i = 0; i < entry.second.partitions; ++i)
                subscribed.push_back({entry.second.id, i});
    PartitionSet owned;
    for (const auto* consumer : consumers)
        for (const auto& partition : consumer->owned()) {
            const auto topic = cluster_.topic(partition.topic);
            if (!topic || !consumer->subscribes_to(std::string(topic->name)))
                return broken(consumer->member_id() +
                              " owns a partition that it does not subscribe to");
            owned.push_back(partition);
        }
    const auto distinct = sorted_set(owned);
    if (distinct != sorted_set(std::move(subscribed)))
        broken("a partition has no owner in the end");
    if (exclusively && distinct.size() != owned.size())
        broken("a partition has two owners in the end");
}

}  // namespace groups::sim

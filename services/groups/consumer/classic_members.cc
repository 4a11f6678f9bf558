// Members of a consumer group that use the classic protocol. Their generation is their member
// epoch, JoinGroup reconciles them, and SyncGroup returns their partitions.
#include <algorithm>

#include "services/groups/consumer/classic_protocol.h"
#include "services/groups/consumer/group.h"

namespace groups::consumer {

using kafka::ErrorCode;

namespace {

/// A classic member does not send its heartbeat interval. This is the clients' default.
constexpr int32_t classic_heartbeat_interval_ms = 3'000;

std::string first_protocol(const MemberMetadata& metadata) {
    const auto& classic = metadata.classic;
    return classic && !classic->protocols.empty() ? classic->protocols.front().name : "";
}

}  // namespace

/// The classic members must keep a protocol in common, for a downgrade.
bool Group::supports(const kafka::JoinGroupRequest& request, const Update& next) const {
    const Member* self = existing(next);
    const auto is_common = [&](const classic::Protocol& protocol) {
        return std::ranges::all_of(members_, [&](const Entry& e) {
            const auto& classic = e.second.metadata.classic;
            return &e.second == self || !classic ||
                   std::ranges::count(classic->protocols, protocol.name, &classic::Protocol::name) >
                       0;
        });
    };
    return request.protocol_type == protocol_type() &&
           std::ranges::any_of(request.protocols, is_common);
}

void Group::join(const kafka::JoinGroupRequest& request, const Caller& caller, Turn& turn) {
    const bool unknown = request.member_id.empty();
    const auto& member_id = unknown ? caller.member_suffix : request.member_id;
    const auto& instance_id = request.group_instance_id;
    const auto reject = [&](ErrorCode error) {
        const std::string id = error == ErrorCode::member_id_required ? member_id : "";
        turn.answer(caller.request, kafka::JoinGroupResponse{.error_code = error, .member_id = id});
    };
    // As in Kafka, group.consumer.migration.policy=disabled keeps the protocols apart.
    if (!settings().may_upgrade && !settings().may_downgrade)
        return reject(ErrorCode::inconsistent_group_protocol);
    Update next{.member_id = member_id};
    if (instance_id && unknown) {
        if (const auto* holder = static_member(*instance_id)) next.replaces = holder->first;
    } else if (instance_id) {
        if (const auto e = check_member(member_id, instance_id); e != ErrorCode::none)
            return reject(e);
    }
    if (!supports(request, next)) return reject(ErrorCode::inconsistent_group_protocol);
    // KIP-394. The id is not remembered: any id may join a consumer group.
    const bool needs_id = unknown && !instance_id && caller.version >= 4;
    auto subscription = parse_subscription(request.protocols.front().metadata, *cluster_);
    // Kafka reads the subscription only from the join that has an id.
    if (!subscription && needs_id) return reject(ErrorCode::member_id_required);
    if (!subscription) return reject(ErrorCode::inconsistent_group_protocol);
    next.owned = std::move(subscription->owned);
    next.metadata = {.instance_id = instance_id,
                     .rack_id = std::move(subscription->rack_id),
                     .client_id = caller.client_id,
                     .client_host = caller.client_host,
                     .topics = std::move(subscription->topics),
                     .rebalance_timeout_ms = request.rebalance_timeout_ms,
                     .classic = {{request.session_timeout_ms, request.protocols}}};
    if (const auto exceeded = check_bounds(next)) return reject(exceeded->error_code);
    if (needs_id) return reject(ErrorCode::member_id_required);

    update(std::move(next), caller, turn);
    auto& entry = *members_.find(member_id);
    renew_session(entry, classic_heartbeat_interval_ms, turn.now);
    entry.second.rebalance_deadline = no_alarm;
    start_rebalance_timer(entry.second, turn.now);
    turn.answer(caller.request,
                kafka::JoinGroupResponse{.generation_id = entry.second.current.epoch,
                                         .protocol_type = protocol_type(),
                                         .protocol_name = first_protocol(entry.second.metadata),
                                         .member_id = member_id});
}

ErrorCode Group::check_classic(const std::string& member_id,
                               const std::optional<std::string>& instance_id,
                               int32_t generation) const {
    if (const auto e = check_member(member_id, instance_id); e != ErrorCode::none) return e;
    const auto& member = members_.at(member_id);
    if (!member.metadata.classic) return ErrorCode::unknown_member_id;
    return generation == member.current.epoch ? ErrorCode::none : ErrorCode::illegal_generation;
}

void Group::sync(const kafka::SyncGroupRequest& request, RequestId to, Turn& turn) {
    const auto reject = [&](ErrorCode error) {
        turn.answer(to, kafka::SyncGroupResponse{.error_code = error});
    };
    const auto error =
        check_classic(request.member_id, request.group_instance_id, request.generation_id);
    if (error != ErrorCode::none) return reject(error);
    auto& entry = *members_.find(request.member_id);
    auto& member = entry.second;
    const auto protocol = first_protocol(member.metadata);
    if ((request.protocol_type && request.protocol_type != protocol_type()) ||
        (request.protocol_name && request.protocol_name != protocol))
        return reject(ErrorCode::inconsistent_group_protocol);
    renew_session(entry, classic_heartbeat_interval_ms, turn.now);
    // A member that must revoke partitions learns which from this response.
    if (member.current.epoch < assignment_epoch() &&
        member.current.state != MemberState::unrevoked) {
        start_rebalance_timer(member, turn.now);
        return reject(ErrorCode::rebalance_in_progress);
    }
    member.rebalance_deadline = no_alarm;
    turn.answer(to, kafka::SyncGroupResponse{
                        .protocol_type = protocol_type(),
                        .protocol_name = protocol,
                        .assignment = encode_assignment(member.current.assigned.partitions,
                                                        member.metadata, *cluster_)});
}

void Group::heartbeat(const kafka::HeartbeatRequest& request, RequestId to, Turn& turn) {
    auto error = check_classic(request.member_id, request.group_instance_id, request.generation_id);
    if (error == ErrorCode::none) {
        auto& entry = *members_.find(request.member_id);
        auto& member = entry.second;
        renew_session(entry, classic_heartbeat_interval_ms, turn.now);
        refresh(turn);
        update_target(entry.first, turn);
        // Rejoining gains nothing while a partition that it waits for is still held.
        const bool waits = member.current.epoch == assignment_epoch() &&
                           member.current.state == MemberState::unreleased &&
                           awaits_held_partition(member);
        if (!is_reconciled(member) && !waits) {
            error = ErrorCode::rebalance_in_progress;
            start_rebalance_timer(member, turn.now);
        }
    }
    turn.answer(to, kafka::HeartbeatResponse{.error_code = error});
}

void Group::leave(const kafka::LeaveGroupRequest& request, RequestId to, int16_t version,
                  Turn& turn) {
    std::vector<ErrorCode> errors;
    std::vector<std::string> leaving;
    for (auto& identity : classic::leaving_members(request, version)) {
        // An administrator removes a static member by its instance id alone.
        if (identity.group_instance_id && identity.member_id.empty())
            if (const auto* holder = static_member(*identity.group_instance_id))
                identity.member_id = holder->first;
        errors.push_back(check_member(identity.member_id, identity.group_instance_id));
        if (errors.back() == ErrorCode::none) leaving.push_back(std::move(identity.member_id));
    }
    remove(sorted_set(std::move(leaving)), "left", turn);
    turn.answer(to, classic::leave_response(request, version, errors));
}

}  // namespace groups::consumer

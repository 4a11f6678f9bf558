// The part of Groups that passes on requests of the consumer protocol, and converts groups between
// the two protocols.
#include "services/groups/groups.h"

namespace groups {

using kafka::ErrorCode;

Effects Groups::consumer_heartbeat(Now now, const kafka::ConsumerGroupHeartbeatRequest& request,
                                   const Caller& caller) {
    Turn turn(now, last_write_);
    const auto& id = request.group_id;
    if (auto rejection =
            consumer::check_heartbeat(request, caller.version, cluster_->consumer_settings(id))) {
        turn.answer(caller.request, *std::move(rejection));
    } else if (reject_if_stalled<consumer::Group::HeartbeatResponse>(id, caller.request, turn)) {
        return std::move(turn.effects);
    } else if (auto* group = mutable_kind<consumer::Group>(id)) {
        turn.answer(caller.request, group->heartbeat(request, caller, turn));
        stage(id, turn);
    } else {
        create_consumer_group(request, caller, turn);
    }
    return std::move(turn.effects);
}

/// The new group is built aside, so that a rejected heartbeat does not disturb a classic group.
void Groups::create_consumer_group(const kafka::ConsumerGroupHeartbeatRequest& request,
                                   const Caller& caller, Turn& turn) {
    const auto& id = request.group_id;
    const auto reject = [&](ErrorCode error, std::optional<std::string> message) {
        turn.changes = {};
        turn.effects = {};
        turn.answer(caller.request, consumer::Group::HeartbeatResponse{
                                        .error_code = error, .error_message = std::move(message)});
        stage(id, turn);
    };
    auto* classic = mutable_kind<classic::Group>(id);
    if (request.member_epoch != 0 || (classic == nullptr && groups_.contains(id)))
        return reject(ErrorCode::group_id_not_found, not_found_message(id, "consumer"));
    if (const auto error = check_creation(id, turn.now); error != ErrorCode::none)
        return reject(error, "The coordinator can't create group " + id + " now.");

    consumer::Group group(id, *config_, *cluster_);
    const bool upgrades = classic != nullptr && !classic->is_empty();
    const auto cannot_upgrade = [&](const std::string& why) {
        reject(ErrorCode::group_id_not_found,
               "Classic group " + id + " can't become a consumer group: " + why + ".");
    };
    if (classic != nullptr) turn.change(tombstone(id));
    if (upgrades)
        if (const auto why = group.upgrade(*classic, turn)) return cannot_upgrade(*why);
    auto response = group.heartbeat(request, caller, turn);
    if (response.error_code != ErrorCode::none)
        return reject(response.error_code, std::move(response.error_message));
    if (upgrades && !fits_in_batch(turn.changes))
        return cannot_upgrade("its records exceed message.max.bytes");

    turn.answer(caller.request, std::move(response));
    if (upgrades) classic->refuse_parked(ErrorCode::rebalance_in_progress, turn);
    stage(id, turn, replace(id, AnyGroup(std::move(group))));
}

/// A group whose records don't fit in a batch stays a consumer group, which serves its members too.
void Groups::downgrade_if_due(const std::string& id, Turn& turn) {
    const auto* group = find_consumer(id);
    if (group == nullptr || !group->should_downgrade()) return;
    auto classic = group->downgraded(turn.now);
    for (auto& record : group->tombstones()) turn.change(std::move(record));
    turn.change(to_record(id, classic.metadata(classic.assignments())));
    if (!fits_in_batch(turn.changes)) {
        turn.changes = {};
        return;
    }
    turn.effects.events.push_back(
        {GroupEvent::converted, id, classic.generation(), classic.members().size()});
    classic.resume(turn);
    hold(id, turn, replace(id, AnyGroup(std::move(classic))));
}

kafka::ConsumerGroupDescribeResponse::DescribedGroup Groups::consumer_describe(
    const std::string& id) const {
    if (id.empty()) return {.error_code = ErrorCode::invalid_group_id};
    if (const auto* group = find_consumer(id)) return group->describe();
    return {.error_code = ErrorCode::group_id_not_found,
            .error_message = not_found_message(id, "consumer"),
            .group_id = id};
}

}  // namespace groups

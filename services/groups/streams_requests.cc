// The part of Groups that passes on requests to streams groups.
#include "services/groups/groups.h"

namespace groups {

using kafka::ErrorCode;

streams::HeartbeatResult refuse(const kafka::StreamsGroupHeartbeatRequest&, ErrorCode why) {
    return streams::HeartbeatResult::rejected(why);
}

Effects Groups::streams_heartbeat(Now now, const kafka::StreamsGroupHeartbeatRequest& request,
                                  const Caller& caller) {
    Turn turn(now, last_write_);
    const auto& id = request.group_id;
    if (auto rejection = streams::check_heartbeat(request)) {
        turn.answer(caller.request, *std::move(rejection));
    } else if (is_stalled(id)) {
        turn.answer(caller.request, refuse(request, ErrorCode::coordinator_not_available));
    } else if (auto* group = mutable_kind<streams::Group>(id)) {
        turn.answer(caller.request, group->heartbeat(request, caller, turn));
        stage(id, turn);
    } else {
        create_streams_group(request, caller, turn);
    }
    return std::move(turn.effects);
}

/// An empty classic group is converted, and keeps its offsets.
void Groups::create_streams_group(const kafka::StreamsGroupHeartbeatRequest& request,
                                  const Caller& caller, Turn& turn) {
    const auto& id = request.group_id;
    const auto reject = [&](ErrorCode error, std::optional<std::string> message) {
        turn.changes = {};
        turn.effects = {};
        turn.answer(caller.request, streams::HeartbeatResult::rejected(error, std::move(message)));
        stage(id, turn);
    };
    const auto* classic = find_classic(id);
    if (request.member_epoch != 0 ||
        (groups_.contains(id) && (classic == nullptr || !classic->is_empty())))
        return reject(ErrorCode::group_id_not_found, not_found_message(id, "streams"));
    if (const auto error = check_creation(id, turn.now); error != ErrorCode::none)
        return reject(error, "The coordinator can't create group " + id + " now.");

    if (classic != nullptr) turn.change(tombstone(id));
    streams::Group group(id, *config_, *cluster_);
    auto result = group.heartbeat(request, caller, turn);
    if (result.response.error_code != ErrorCode::none)
        return reject(result.response.error_code, std::move(result.response.error_message));
    turn.answer(caller.request, std::move(result));
    stage(id, turn, replace(id, AnyGroup(std::move(group))));
}

kafka::StreamsGroupDescribeResponse::DescribedGroup Groups::streams_describe(
    const std::string& id) const {
    if (id.empty()) return {.error_code = ErrorCode::invalid_group_id};
    if (const auto* group = find_streams(id)) return group->describe();
    return {.error_code = ErrorCode::group_id_not_found,
            .error_message = not_found_message(id, "streams"),
            .group_id = id};
}

}  // namespace groups

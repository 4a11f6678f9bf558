// The part of Groups that passes on requests to share groups.
#include <type_traits>

#include "services/groups/groups.h"

namespace groups {

using kafka::ErrorCode;

share::HeartbeatResult refuse(const kafka::ShareGroupHeartbeatRequest&, ErrorCode why) {
    return share::HeartbeatResult::rejected(why);
}

template <class Serve>
Effects Groups::serve_share(Now now, const std::string& id, RequestId to, bool may_create,
                            Serve serve) {
    using Result = std::invoke_result_t<Serve, share::Group&, Turn&>;
    Turn turn(now, last_write_);
    const auto reject = [&](ErrorCode error, std::string message) {
        turn.answer(to, Result::rejected(error, std::move(message)));
        return std::move(turn.effects);
    };
    if (id.empty()) return reject(ErrorCode::invalid_group_id, "The group id is empty.");
    if (is_stalled(id))
        return reject(ErrorCode::coordinator_not_available, "The coordinator can't write now.");
    if (auto* group = mutable_kind<share::Group>(id)) {
        turn.answer(to, serve(*group, turn));
    } else if (!may_create || groups_.contains(id)) {
        turn.answer(
            to, Result::rejected(ErrorCode::group_id_not_found, not_found_message(id, "share")));
    } else if (const auto error = check_creation(id, now); error != ErrorCode::none) {
        return reject(error, "The coordinator can't create group " + id + " now.");
    } else {
        share::Group created(id, *config_, *cluster_);
        turn.answer(to, serve(created, turn));
        if (!created.is_vacant()) replace(id, AnyGroup(std::move(created)));
    }
    stage(id, turn);
    return std::move(turn.effects);
}

Effects Groups::share_heartbeat(Now now, const kafka::ShareGroupHeartbeatRequest& request,
                                const Caller& caller) {
    if (auto why = share::check_heartbeat(request)) {
        Turn turn(now, last_write_);
        turn.answer(caller.request,
                    share::HeartbeatResult::rejected(ErrorCode::invalid_request, std::move(why)));
        return std::move(turn.effects);
    }
    return serve_share(
        now, request.group_id, caller.request, request.member_epoch == 0,
        [&](share::Group& group, Turn& turn) { return group.heartbeat(request, caller, turn); });
}

Effects Groups::alter_share_offsets(Now now, const share::OffsetsChange& change, RequestId to) {
    return serve_share(now, change.group_id, to, true, [&](share::Group& group, Turn& turn) {
        return group.alter_offsets(change, turn);
    });
}

Effects Groups::delete_share_offsets(Now now, const share::OffsetsDeletion& deletion,
                                     RequestId to) {
    return serve_share(now, deletion.group_id, to, false, [&](share::Group& group, Turn& turn) {
        return group.delete_offsets(deletion, turn);
    });
}

Effects Groups::finish_state_call(Now now, const share::StateCall& call, RequestId to) {
    return serve_share(now, call.group_id, to, false,
                       [&](share::Group& group, Turn& turn) { return group.finish(call, turn); });
}

kafka::ShareGroupDescribeResponse::DescribedGroup Groups::share_describe(
    const std::string& id) const {
    if (id.empty()) return {.error_code = ErrorCode::invalid_group_id};
    if (const auto* group = find_share(id)) return group->describe();
    return {.error_code = ErrorCode::group_id_not_found,
            .error_message = not_found_message(id, "share"),
            .group_id = id};
}

}  // namespace groups

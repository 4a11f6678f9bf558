// The part of Groups that passes on requests of the classic protocol, which consumer groups serve
// too.
#include "services/groups/groups.h"

namespace groups {

using kafka::ErrorCode;

Effects Groups::join(Now now, const kafka::JoinGroupRequest& request, const Caller& caller) {
    Turn turn(now, last_write_);
    const auto& id = request.group_id;
    auto refuse = [&](ErrorCode why) {
        turn.answer(caller.request,
                    kafka::JoinGroupResponse{.error_code = why, .member_id = request.member_id});
        stage(id, turn);
        return std::move(turn.effects);
    };
    if (reject_if_stalled<kafka::JoinGroupResponse>(id, caller.request, turn))
        return std::move(turn.effects);
    if (id.empty()) return refuse(ErrorCode::invalid_group_id);
    if (request.session_timeout_ms < config_->min_session_timeout_ms ||
        request.session_timeout_ms > config_->max_session_timeout_ms)
        return refuse(ErrorCode::invalid_session_timeout);
    auto* consumers = mutable_kind<consumer::Group>(id);
    if (consumers != nullptr && !consumers->is_empty()) {
        consumers->join(request, caller, turn);
        stage(id, turn);
        return std::move(turn.effects);
    }
    const auto* streams = find_streams(id);
    const bool converts = consumers != nullptr || (streams != nullptr && streams->is_empty());
    if (!request.member_id.empty() && (converts || !groups_.contains(id)))
        return refuse(ErrorCode::unknown_member_id);
    if (lacks_memory_for(id, now)) return refuse(ErrorCode::coordinator_not_available);
    // The deletion of a group of another kind may yet fail, and leave its records in the log.
    for (const auto& [write, waiting] : waiting_)
        if (waiting.removed && waiting.group == id &&
            !std::holds_alternative<classic::Group>(waiting.removed->kind()))
            return refuse(ErrorCode::coordinator_load_in_progress);
    std::optional<AnyGroup> replaced;
    if (converts) {
        for (auto& record : find(id)->tombstones()) turn.change(std::move(record));
        replaced = take(id);
    }
    auto* group = std::get_if<classic::Group>(&add(id, now).kind());
    if (group == nullptr) return refuse(ErrorCode::inconsistent_group_protocol);
    group->join(request, caller, turn);
    stage(id, turn, std::move(replaced));
    return std::move(turn.effects);
}

template <class Response, class Serve>
Effects Groups::serve_classic(Now now, const std::string& id, RequestId to, Response unknown,
                              Serve serve) {
    Turn turn(now, last_write_);
    if (reject_if_stalled<Response>(id, to, turn)) return std::move(turn.effects);
    if (id.empty()) turn.answer(to, Response{.error_code = ErrorCode::invalid_group_id});
    else if (auto* group = mutable_kind<classic::Group>(id)) serve(*group, turn);
    else if (auto* consumers = mutable_kind<consumer::Group>(id)) serve(*consumers, turn);
    else turn.answer(to, std::move(unknown));
    stage(id, turn);
    return std::move(turn.effects);
}

Effects Groups::sync(Now now, const kafka::SyncGroupRequest& request, RequestId to,
                     int16_t version) {
    // KIP-559: from version 5 on the client says what it believes the group agreed on.
    const bool incomplete = version >= 5 && (!request.protocol_type || !request.protocol_name);
    const kafka::SyncGroupResponse rejection{.error_code =
                                                 incomplete ? ErrorCode::inconsistent_group_protocol
                                                            : ErrorCode::unknown_member_id};
    return serve_classic(now, request.group_id, to, rejection, [&](auto& group, Turn& turn) {
        if (incomplete) turn.answer(to, rejection);
        else group.sync(request, to, turn);
    });
}

Effects Groups::heartbeat(Now now, const kafka::HeartbeatRequest& request, RequestId to) {
    return serve_classic(now, request.group_id, to,
                         kafka::HeartbeatResponse{.error_code = ErrorCode::unknown_member_id},
                         [&](auto& group, Turn& turn) { group.heartbeat(request, to, turn); });
}

Effects Groups::leave(Now now, const kafka::LeaveGroupRequest& request, RequestId to,
                      int16_t version) {
    const std::vector unknown(std::max<size_t>(request.members.size(), 1),
                              ErrorCode::unknown_member_id);
    return serve_classic(now, request.group_id, to,
                         classic::leave_response(request, version, unknown),
                         [&](auto& group, Turn& turn) { group.leave(request, to, version, turn); });
}

}  // namespace groups

// What clients ask of it.
#include "services/groups/coordinator.h"

namespace groups {

using kafka::ErrorCode;

template <class Response>
RequestId Coordinator::expect(Reply<Response> reply) {
    const auto id = ++last_request_;
    waiting_.emplace(id, [reply = std::move(reply)](Answer::Body body) mutable {
        reply(std::get<Response>(std::move(body)));
    });
    return id;
}

void Coordinator::join(const kafka::JoinGroupRequest& request, Caller caller,
                       Reply<kafka::JoinGroupResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none)
        return reply({.error_code = e, .member_id = request.member_id});
    caller.request = expect(std::move(reply));
    carry_out(groups_->join(environment_.now(), request, caller));
}

void Coordinator::sync(const kafka::SyncGroupRequest& request, int16_t version,
                       Reply<kafka::SyncGroupResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    const auto to = expect(std::move(reply));
    carry_out(groups_->sync(environment_.now(), request, to, version));
}

void Coordinator::heartbeat(const kafka::HeartbeatRequest& request,
                            Reply<kafka::HeartbeatResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) {
        kafka::HeartbeatResponse refusal;
        // While loading nobody's session runs, and a member that heard otherwise would rejoin.
        if (e != ErrorCode::coordinator_load_in_progress) refusal.error_code = e;
        return reply(std::move(refusal));
    }
    const auto to = expect(std::move(reply));
    carry_out(groups_->heartbeat(environment_.now(), request, to));
}

void Coordinator::leave(const kafka::LeaveGroupRequest& request, int16_t version,
                        Reply<kafka::LeaveGroupResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    const auto to = expect(std::move(reply));
    carry_out(groups_->leave(environment_.now(), request, to, version));
}

void Coordinator::consumer_heartbeat(const kafka::ConsumerGroupHeartbeatRequest& request,
                                     Caller caller,
                                     Reply<kafka::ConsumerGroupHeartbeatResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    caller.request = expect(std::move(reply));
    carry_out(groups_->consumer_heartbeat(environment_.now(), request, caller));
}

void Coordinator::share_heartbeat(const kafka::ShareGroupHeartbeatRequest& request, Caller caller,
                                  Reply<share::HeartbeatResult> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply(refuse(request, e));
    caller.request = expect(std::move(reply));
    carry_out(groups_->share_heartbeat(environment_.now(), request, caller));
}

void Coordinator::streams_heartbeat(const kafka::StreamsGroupHeartbeatRequest& request,
                                    Caller caller, Reply<streams::HeartbeatResult> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply(refuse(request, e));
    caller.request = expect(std::move(reply));
    carry_out(groups_->streams_heartbeat(environment_.now(), request, caller));
}

void Coordinator::alter_share_offsets(const share::OffsetsChange& request,
                                      Reply<share::StateCall> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    const auto to = expect(std::move(reply));
    carry_out(groups_->alter_share_offsets(environment_.now(), request, to));
}

void Coordinator::delete_share_offsets(const share::OffsetsDeletion& request,
                                       Reply<share::StateCall> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    const auto to = expect(std::move(reply));
    carry_out(groups_->delete_share_offsets(environment_.now(), request, to));
}

void Coordinator::finish_state_call(const share::StateCall& request,
                                    Reply<share::StateCall> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    const auto to = expect(std::move(reply));
    carry_out(groups_->finish_state_call(environment_.now(), request, to));
}

void Coordinator::commit(const kafka::OffsetCommitRequest& request, int16_t version,
                         Reply<kafka::OffsetCommitResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply(refuse(request, e));
    const auto to = expect(std::move(reply));
    carry_out(groups_->commit(environment_.now(), request, to, version));
}

void Coordinator::commit(const kafka::TxnOffsetCommitRequest& request, int16_t version,
                         Reply<kafka::TxnOffsetCommitResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply(refuse(request, e));
    const auto to = expect(std::move(reply));
    carry_out(groups_->commit(environment_.now(), request, to, version));
    flush();
}

void Coordinator::end_transaction(const Marker& marker, Reply<ErrorCode> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply(e);
    const auto to = expect(std::move(reply));
    carry_out(groups_->end_transaction(environment_.now(), marker, to));
    flush();
}

void Coordinator::delete_offsets(const kafka::OffsetDeleteRequest& request,
                                 Reply<kafka::OffsetDeleteResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none) return reply({.error_code = e});
    const auto to = expect(std::move(reply));
    carry_out(groups_->delete_offsets(environment_.now(), request, to));
}

void Coordinator::delete_group(const std::string& id, Reply<kafka::DeleteGroupsResponse> reply) {
    if (const auto e = serving(); e != ErrorCode::none)
        return reply({.results = {{.group_id = id, .error_code = e}}});
    const auto to = expect(std::move(reply));
    carry_out(groups_->delete_group(environment_.now(), id, to));
}

kafka::OffsetFetchResponse::OffsetFetchResponseGroup Coordinator::fetch(
    const kafka::OffsetFetchRequest::OffsetFetchRequestGroup& request, bool require_stable) {
    const auto e = serving();
    if (e != ErrorCode::none) return refuse(request, e);
    return groups_->fetch(request, require_stable, [this](const auto& key, const auto& value) {
        return outlived(key, value);
    });
}

kafka::DescribeGroupsResponse::DescribedGroup Coordinator::describe(const std::string& id,
                                                                    int16_t version,
                                                                    bool as_classic) {
    const auto e = serving();
    if (e == ErrorCode::none) return groups_->describe(id, version, as_classic);
    return {.error_code = e, .group_id = id};
}

kafka::ConsumerGroupDescribeResponse::DescribedGroup Coordinator::consumer_describe(
    const std::string& id) const {
    const auto e = serving();
    if (e == ErrorCode::none) return groups_->consumer_describe(id);
    return {.error_code = e, .group_id = id};
}

kafka::ShareGroupDescribeResponse::DescribedGroup Coordinator::share_describe(
    const std::string& id) const {
    const auto e = serving();
    if (e == ErrorCode::none) return groups_->share_describe(id);
    return {.error_code = e, .group_id = id};
}

kafka::StreamsGroupDescribeResponse::DescribedGroup Coordinator::streams_describe(
    const std::string& id) const {
    const auto e = serving();
    if (e == ErrorCode::none) return groups_->streams_describe(id);
    return {.error_code = e, .group_id = id};
}

share::InitializedPartitions Coordinator::share_partitions(const std::string& id) const {
    if (const auto e = serving(); e != ErrorCode::none) return {.error_code = e};
    const auto* group = groups_->find_share(id);
    if (group == nullptr) return {};
    return {.partitions = group->state_partitions().initialized};
}

coordination::Page<ListedGroup> Coordinator::list(const kafka::ListGroupsRequest& request,
                                                  const std::string& from) const {
    if (const auto e = serving(); e != ErrorCode::none) return {e};
    const auto range = groups_->next_range(from);
    return {.rows = groups_->list(request, range), .next = range.to};
}

void Coordinator::topic_deleted(const std::string& topic, const base::Uuid& id) {
    if (serving() != ErrorCode::none) return;
    next_cleanup_.deleted_topics[topic].insert(id);
    start_sweep();
}

void Coordinator::check_topics() {
    if (serving() != ErrorCode::none) return;
    next_cleanup_.outlived = true;
    start_sweep();
}

}  // namespace groups

#include "broker/rpc/group_member.h"

#include <algorithm>
#include <utility>

#include "broker/peers/proto_messages.h"
#include "broker/rpc/kafka_translation.h"
#include "common/kafka/consumer_assignment.h"
#include "common/kafka/consumer_protocol.h"
#include "common/kafka/grpc_member.h"
#include "common/kafka/messages/leave_group.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

constexpr size_t kMaxJoinBytes = 256 << 10;
/// JoinGroup and SyncGroup wait for the other members.
constexpr milliseconds kJoinTimeout =
    member_rebalance_timeout + milliseconds(kafka::grpc_session_timeout_ms);

}  // namespace

base::Result<GroupJoinRequest> read_join_group(base::View message) {
    ASSIGN_OR_RETURN(const auto in,
                     parse_proto<moldau::broker::v1::JoinGroupRequest>(message, kMaxJoinBytes));
    GroupJoinRequest out{.group = in.group_id(),
                         .topics = {in.topics().begin(), in.topics().end()},
                         .member_id = in.member_id(),
                         .incremental = in.incremental(),
                         .generation = in.generation_id()};
    RETURN_IF_ERROR(check_subscription(out.group, out.topics));
    RETURN_IF_ERROR(check_string_length(out.member_id));
    for (const auto& row : in.owned()) out.owned[row.topic()].push_back(row.partition());
    return out;
}

base::Bytes encode(const Assignment& assignment) {
    moldau::broker::v1::JoinGroupReply out;
    set_reply_error(out, assignment.error.code, assignment.error.message);
    out.set_member_id(assignment.member_id);
    out.set_generation_id(assignment.generation);
    out.set_revoked(assignment.revoked);
    out.set_incremental(assignment.incremental);
    for (const auto& [topic, indexes] : assignment.partitions)
        for (const auto index : indexes) {
            auto& row = *out.add_partitions();
            row.set_topic(topic);
            row.set_partition(index);
        }
    return serialize_proto(out);
}

GroupMember::GroupMember(std::shared_ptr<MemberBroker> broker, GroupJoinRequest request,
                         AssignmentCallback on_assignment)
    : broker_(std::move(broker)),
      join_request_(std::move(request)),
      on_assignment_(std::move(on_assignment)) {
    assignment_.member_id = join_request_.member_id;
}

template <class Response, class Request>
void GroupMember::send(const Request& request, kafka::Version version, milliseconds timeout,
                       void (GroupMember::*on_response)(const Response&)) {
    broker_->send(
        member_frame(request, version),
        [self = shared_from_this(), version, on_response](const base::Result<base::Bytes>& bytes) {
            ((*self).*on_response)(decode_member_response<Response>(bytes, version));
        },
        timeout);
}

void GroupMember::join() {
    broker_->send(
        find_coordinator_frame(CoordinatorKey{.id = join_request_.group}),
        [self = shared_from_this()](const base::Result<base::Bytes>&) {
            if (!self->ended_) self->send_join();
        },
        member_request_timeout);
}

void GroupMember::send_join() {
    kafka::JoinGroupRequest request;
    request.group_id = join_request_.group;
    request.session_timeout_ms = kafka::grpc_session_timeout_ms;
    request.rebalance_timeout_ms = static_cast<int32_t>(member_rebalance_timeout.count());
    request.member_id = assignment_.member_id;
    request.protocol_type = "consumer";
    request.protocols.push_back(
        {.name = "range", .metadata = kafka::subscription(join_request_.topics)});
    send<kafka::JoinGroupResponse>(request, 9, kJoinTimeout, &GroupMember::on_join_response);
}

void GroupMember::on_join_response(const kafka::JoinGroupResponse& response) {
    // A new member first gets an id (KIP-394), so that a lost response leaves no orphaned member.
    if (response.error_code == ErrorCode::member_id_required && assignment_.member_id.empty()) {
        assignment_.member_id = response.member_id;
        return ended_ ? leave() : send_join();
    }
    if (ended_) return;
    if (response.error_code != ErrorCode::none) return on_rejected(response.error_code);
    assignment_.member_id = response.member_id;
    assignment_.generation = response.generation_id;
    kafka::SyncGroupRequest request;
    request.group_id = join_request_.group;
    request.generation_id = assignment_.generation;
    request.member_id = assignment_.member_id;
    request.protocol_type = response.protocol_type;
    request.protocol_name = response.protocol_name;
    partition_counts_.clear();
    if (response.leader == response.member_id) request.assignments = assign_partitions(response);
    send<kafka::SyncGroupResponse>(request, 5, kJoinTimeout, &GroupMember::on_sync_response);
}

std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment> GroupMember::assign_partitions(
    const kafka::JoinGroupResponse& response) {
    std::map<std::string, std::vector<std::string>> topics;
    for (const auto& member : response.members) {
        auto& subscribed = topics[member.member_id];
        subscribed = kafka::read_subscription(member.metadata).value_or(std::vector<std::string>{});
        for (const auto& topic : subscribed)
            if (const auto [row, is_new] = partition_counts_.try_emplace(topic); is_new)
                row->second = partition_count(topic);
    }
    std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment> out;
    for (const auto& [member, partitions] : kafka::assign_ranges(topics, partition_counts_))
        out.push_back({.member_id = member, .assignment = kafka::assignment(partitions)});
    return out;
}

void GroupMember::on_sync_response(const kafka::SyncGroupResponse& response) {
    if (ended_) return;
    if (response.error_code != ErrorCode::none) return on_rejected(response.error_code);
    // The leader's assignment may include topics that this member did not subscribe to.
    auto& assigned = assignment_.partitions;
    for (const auto& topic : join_request_.topics) assigned[topic];
    const bool parsed = kafka::read_assignment(
        response.assignment, [&assigned](std::string_view topic, base::PartitionIndex partition) {
            if (const auto row = assigned.find(topic); row != assigned.end())
                row->second.push_back(partition);
        });
    if (!parsed) assigned.clear();
    last_response_at_ = broker_->shard().now();
    schedule_heartbeat();
    on_assignment_(assignment_);
}

void GroupMember::schedule_heartbeat() {
    timer_ = broker_->shard().after(member_heartbeat_interval, [this] { send_heartbeat(); });
}

/// Returns 0 if the topic does not exist.
int32_t GroupMember::partition_count(const std::string& name) const {
    const auto topic = broker_->topic(name);
    return topic ? static_cast<int32_t>(topic->partitions.size()) : 0;
}

bool GroupMember::partition_counts_changed() const {
    return std::ranges::any_of(partition_counts_, [this](const auto& row) {
        return partition_count(row.first) != row.second;
    });
}

void GroupMember::send_heartbeat() {
    const auto now = broker_->shard().now();
    if (assignment_.revoked && now - revoked_at_ > member_rebalance_timeout.count())
        return fail(ErrorCode::unknown_member_id);
    // The member that made the assignment is the one to notice new partitions.
    if (partition_counts_changed()) revoke();
    if (ended_) return;
    if (assignment_.member_id.empty()) return schedule_heartbeat();
    kafka::HeartbeatRequest request;
    request.group_id = join_request_.group;
    request.generation_id = assignment_.generation;
    request.member_id = assignment_.member_id;
    send<kafka::HeartbeatResponse>(request, 4, member_request_timeout,
                                   &GroupMember::on_heartbeat_response);
}

void GroupMember::on_heartbeat_response(const kafka::HeartbeatResponse& response) {
    if (ended_) return;
    const auto code = response.error_code;
    if (code != ErrorCode::network_exception) last_response_at_ = broker_->shard().now();
    const bool rebalancing =
        code == ErrorCode::illegal_generation || code == ErrorCode::rebalance_in_progress;
    const bool unknown_member = code == ErrorCode::unknown_member_id;
    const bool still_member = code == ErrorCode::none || kafka::retriable(code);
    if (!rebalancing && !unknown_member && !still_member) return fail(code);
    if (unknown_member) assignment_.member_id.clear();
    schedule_heartbeat();
    if (!still_member) revoke();
}

void GroupMember::revoke() {
    if (std::exchange(assignment_.revoked, true)) return;
    revoked_at_ = broker_->shard().now();
    on_assignment_(assignment_);
}

/// Handles a failed JoinGroup or SyncGroup. The cause may be other members joining and leaving,
/// which can end immediately or never, so retries are bounded by time.
void GroupMember::on_rejected(ErrorCode error) {
    const auto now = broker_->shard().now();
    if (!rejected_since_) rejected_since_ = now;
    const bool is_retriable = error == ErrorCode::unknown_member_id ||
                              error == ErrorCode::illegal_generation ||
                              error == ErrorCode::rebalance_in_progress || kafka::retriable(error);
    if (!is_retriable || now - *rejected_since_ > join_retry_timeout.count()) return fail(error);
    if (error == ErrorCode::unknown_member_id) assignment_.member_id.clear();
    timer_ = broker_->shard().after(milliseconds(retry_backoff.delay_ms(retries_++)),
                                    [this] { join(); });
}

void GroupMember::fail(ErrorCode error) {
    stop();
    leave();
    on_assignment_({.error = {error, {}},
                    .member_id = assignment_.member_id,
                    .generation = assignment_.generation});
}

void GroupMember::end(bool will_rejoin) {
    if (stop() && !will_rejoin && !assignment_.revoked && !is_stalled()) leave();
}

/// Whether this broker has stalled, or can't reach the coordinator. The client may have rejoined
/// through another broker by now, with the same member id.
bool GroupMember::is_stalled() const {
    return last_response_at_ &&
           broker_->shard().now() - *last_response_at_ > client_failover_timeout.count();
}

/// Returns false if the member was already stopped.
bool GroupMember::stop() {
    timer_.reset();
    return !std::exchange(ended_, true);
}

void GroupMember::leave() {
    if (assignment_.member_id.empty()) return;
    broker_->send(
        member_frame(leave_group_request(join_request_.group, assignment_.member_id), 5),
        [self = shared_from_this()](const base::Result<base::Bytes>&) {}, member_request_timeout);
}

}  // namespace broker::rpc

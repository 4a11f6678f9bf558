#include "broker/rpc/consumer_member.h"

#include <algorithm>
#include <utility>

#include "common/kafka/grpc_member.h"
#include "common/kafka/messages/leave_group.h"

namespace broker::rpc {

using kafka::ErrorCode;

namespace {

/// Adds `more` to `to`, sorted and without duplicates.
void add_partitions(PartitionsByTopic& to, const PartitionsByTopic& more) {
    for (const auto& [topic, indexes] : more) {
        if (indexes.empty()) continue;
        auto& all = to[topic];
        all.insert(all.end(), indexes.begin(), indexes.end());
        std::ranges::sort(all);
        all.erase(std::unique(all.begin(), all.end()), all.end());
    }
}

}  // namespace

ConsumerMember::ConsumerMember(std::shared_ptr<MemberBroker> broker, GroupJoinRequest request,
                               GroupMember::AssignmentCallback on_assignment,
                               base::Function<void()> on_classic)
    : HeartbeatLoop(std::move(broker), request.group,
                    kafka::is_grpc_member(request.member_id) ? request.member_id : new_member_id()),
      request_(std::move(request)),
      on_assignment_(std::move(on_assignment)),
      on_classic_(std::move(on_classic)) {
    // As in the classic protocol, a member gets the same partition numbers of all its topics.
    if (request_.topics.size() > 1) assignor_ = "range";
    if (member_id() != request_.member_id || request_.generation <= 0) return;
    epoch_ = request_.generation;
    add_partitions(owned_, request_.owned);
}

/// Always a full request: its response has the assignment, even if the previous call's last
/// heartbeat has received the change.
kafka::ConsumerGroupHeartbeatRequest ConsumerMember::heartbeat() const {
    kafka::ConsumerGroupHeartbeatRequest out;
    out.member_epoch = epoch_;
    out.rebalance_timeout_ms = static_cast<int32_t>(member_rebalance_timeout.count());
    out.subscribed_topic_names = request_.topics;
    out.server_assignor = assignor_;
    auto& owned = out.topic_partitions.emplace();
    for (const auto& [name, indexes] : owned_)
        if (const auto topic = broker_->topic(name)) owned.push_back({topic->id, indexes});
    return out;
}

void ConsumerMember::on_response(const kafka::ConsumerGroupHeartbeatResponse& response) {
    if (response.error_code != ErrorCode::none)
        return on_error({response.error_code, response.error_message.value_or("")});
    if (revoked_at_ && now() - *revoked_at_ > member_rebalance_timeout.count()) {
        leave([] {});
        return report_loss();
    }
    if (!reported_) leave_classic_member();
    update(response.member_epoch,
           response.assignment ? named(*response.assignment) : reported_.value_or(owned_));
}

void ConsumerMember::on_error(const kafka::Error& error) {
    const auto code = error.code;
    if (code == ErrorCode::unsupported_assignor && assignor_) return assignor_.reset();
    const bool other_protocol =
        code == ErrorCode::group_id_not_found || code == ErrorCode::unsupported_version;
    const bool fenced =
        code == ErrorCode::unknown_member_id || code == ErrorCode::fenced_member_epoch;
    if (other_protocol && epoch_ == 0 && !reported_) {
        stop();
        on_classic_();
    } else if (other_protocol || fenced) {
        // It does not leave: the client may be using the id through another broker.
        stop();
        report_loss();
    } else {
        leave([] {});
        on_assignment_({.error = error, .member_id = member_id(), .generation = epoch_});
    }
}

void ConsumerMember::update(int32_t epoch, PartitionsByTopic partitions) {
    add_partitions(owned_, partitions);
    const bool changed = partitions != reported_.value_or(owned_);
    if (reported_ && !changed && epoch == epoch_) return;
    if (changed && !revoked_at_) revoked_at_ = now();
    epoch_ = epoch;
    reported_ = partitions;
    on_assignment_({.member_id = member_id(),
                    .generation = epoch_,
                    .partitions = std::move(partitions),
                    .revoked = revoked_at_.has_value(),
                    .incremental = true});
}

/// Omits topics that were deleted, or that this broker does not know yet.
PartitionsByTopic ConsumerMember::named(const kafka::MemberAssignment& assignment) const {
    PartitionsByTopic out;
    for (const auto& row : assignment.topic_partitions)
        if (const auto topic = broker_->topic(row.topic_id))
            add_partitions(out, {{topic->name, row.partitions}});
    return out;
}

/// If the client was a classic member until now, the group need not wait for that one.
void ConsumerMember::leave_classic_member() {
    if (request_.member_id.empty() || request_.member_id == member_id()) return;
    broker_->send(
        member_frame(leave_group_request(group(), request_.member_id), 5),
        [broker = broker_](const base::Result<base::Bytes>&) {}, member_request_timeout);
}

/// The client drops all partitions, and joins again with epoch 0.
void ConsumerMember::report_loss() {
    on_assignment_(
        {.member_id = member_id(), .generation = 0, .revoked = true, .incremental = true});
}

void ConsumerMember::end(bool will_rejoin) {
    if (stop() && !will_rejoin && !revoked_at_ && !is_stalled()) leave([] {});
}

}  // namespace broker::rpc

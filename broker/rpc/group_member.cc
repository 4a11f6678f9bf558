#include "broker/rpc/group_member.h"

#include <algorithm>
#include <utility>

#include "broker/rpc/kafka_translation.h"
#include "controller/decisions/names.h"
#include "kafka/consumer_assignment.h"
#include "kafka/consumer_protocol.h"
#include "kafka/header.h"
#include "kafka/messages/leave_group.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

using kafka::ErrorCode;
using std::chrono::milliseconds;

namespace {

constexpr size_t kMostJoinBytes = 256 << 10;
/// Without heartbeats for so long it is no member any more.
constexpr milliseconds kSession{10'000};
constexpr milliseconds kHeartbeats{2000};
/// Clients leave a broker that hangs for longer, and come again to another one.
constexpr milliseconds kClientsPatience{3000};
/// How long the others wait for a member to join again.
constexpr milliseconds kRebalance{60'000};
/// For answers that wait for the other members, and for all others.
constexpr milliseconds kOthersPatience = kRebalance + kSession, kCoordinatorPatience{10'000};
/// Refused for so long, its client is told.
constexpr milliseconds kRefusedPatience = 2 * kRebalance;

template <class Response>
Response response_in(const base::Result<base::Bytes>& answer, kafka::Version version) {
    if (answer.ok()) {
        if (auto response = kafka::decode_response<Response>(*answer, version); response.ok())
            return *std::move(response);
    }
    Response none;
    none.error_code = ErrorCode::network_exception;
    return none;
}

}  // namespace

base::Result<GroupAsk> read_join_group(base::View message) {
    moldau::broker::v1::JoinGroupRequest in;
    if (message.size() > kMostJoinBytes ||
        !in.ParseFromArray(message.data(), static_cast<int>(message.size())))
        return base::invalid("malformed message");
    if (in.topics().empty()) return base::invalid("topics are required");
    RETURN_IF_ERROR(check_topic_count(static_cast<size_t>(in.topics_size())));
    RETURN_IF_ERROR(check_text(in.group_id()));
    RETURN_IF_ERROR(check_text(in.member_id()));
    // The other members read them too, and some would fail.
    for (const auto& topic : in.topics())
        if (const auto why = controller::refused_name(topic)) return base::invalid(*why);
    std::vector<std::string> topics(in.topics().begin(), in.topics().end());
    return GroupAsk{
        .group = in.group_id(), .topics = std::move(topics), .member_id = in.member_id()};
}

base::Bytes encode(const Assignment& assignment) {
    moldau::broker::v1::JoinGroupReply out;
    const auto& [code, why] = assignment.error;
    out.set_error_code(static_cast<int32_t>(code));
    if (code != ErrorCode::none)
        out.set_error_message(why.empty() ? std::string(kafka::name(code)) : why);
    out.set_member_id(assignment.member_id);
    out.set_generation_id(assignment.generation);
    out.set_revoked(assignment.revoked);
    for (const auto& [topic, indexes] : assignment.partitions)
        for (const auto index : indexes) {
            auto& row = *out.add_partitions();
            row.set_topic(topic);
            row.set_partition(index);
        }
    base::Bytes bytes(out.ByteSizeLong());
    out.SerializeToArray(bytes.data(), static_cast<int>(bytes.size()));
    return bytes;
}

GroupMember::GroupMember(std::unique_ptr<Broker> broker, GroupAsk ask, Tell tell)
    : broker_(std::move(broker)), ask_(std::move(ask)), tell_(std::move(tell)) {
    now_.member_id = ask_.member_id;
}

template <class Response, class Request>
void GroupMember::ask(const Request& request, kafka::Version version, milliseconds patience,
                      void (GroupMember::*answered)(const Response&)) {
    broker_->ask(
        kafka::encode_request(0, "grpc", request, version).bytes,
        [self = shared_from_this(), version, answered](const base::Result<base::Bytes>& answer) {
            ((*self).*answered)(response_in<Response>(answer, version));
        },
        patience);
}

void GroupMember::join() {
    broker_->ask(
        ask_for(CoordinatorOf{.id = ask_.group}),
        [self = shared_from_this()](const base::Result<base::Bytes>&) {
            if (!self->ended_) self->enter();
        },
        kCoordinatorPatience);
}

void GroupMember::enter() {
    kafka::JoinGroupRequest request;
    request.group_id = ask_.group;
    request.session_timeout_ms = static_cast<int32_t>(kSession.count());
    request.rebalance_timeout_ms = static_cast<int32_t>(kRebalance.count());
    request.member_id = now_.member_id;
    request.protocol_type = "consumer";
    request.protocols.push_back({.name = "range", .metadata = kafka::subscription(ask_.topics)});
    ask<kafka::JoinGroupResponse>(request, 9, kOthersPatience, &GroupMember::joined);
}

void GroupMember::joined(const kafka::JoinGroupResponse& response) {
    // A new member is given an id first (KIP-394), so that a lost answer leaves none behind.
    if (response.error_code == ErrorCode::member_id_required && now_.member_id.empty()) {
        now_.member_id = response.member_id;
        return ended_ ? leave() : enter();
    }
    if (ended_) return;
    if (response.error_code != ErrorCode::none) return refused(response.error_code);
    now_.member_id = response.member_id;
    now_.generation = response.generation_id;
    kafka::SyncGroupRequest request;
    request.group_id = ask_.group;
    request.generation_id = now_.generation;
    request.member_id = now_.member_id;
    request.protocol_type = response.protocol_type;
    request.protocol_name = response.protocol_name;
    counts_.clear();
    if (response.leader == response.member_id) request.assignments = divide(response);
    ask<kafka::SyncGroupResponse>(request, 5, kOthersPatience, &GroupMember::synced);
}

std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment> GroupMember::divide(
    const kafka::JoinGroupResponse& response) {
    std::map<std::string, std::vector<std::string>> topics;
    for (const auto& member : response.members) {
        auto& subscribed = topics[member.member_id];
        subscribed = kafka::read_subscription(member.metadata).value_or(std::vector<std::string>{});
        for (const auto& topic : subscribed)
            if (const auto [row, is_new] = counts_.try_emplace(topic); is_new)
                row->second = broker_->partitions_of(topic);
    }
    std::vector<kafka::SyncGroupRequest::SyncGroupRequestAssignment> out;
    for (const auto& [member, partitions] : kafka::assign_ranges(topics, counts_))
        out.push_back({.member_id = member, .assignment = kafka::assignment(partitions)});
    return out;
}

void GroupMember::synced(const kafka::SyncGroupResponse& response) {
    if (ended_) return;
    if (response.error_code != ErrorCode::none) return refused(response.error_code);
    // Whoever has divided them may have any others in it.
    auto& mine = now_.partitions;
    for (const auto& topic : ask_.topics) mine[topic];
    const bool whole = kafka::read_assignment(
        response.assignment, [&mine](std::string_view topic, base::PartitionIndex partition) {
            if (const auto row = mine.find(topic); row != mine.end())
                row->second.push_back(partition);
        });
    if (!whole) mine.clear();
    heard_at_ = broker_->shard().now();
    beat_later();
    tell_(now_);
}

void GroupMember::beat_later() {
    timer_ = broker_->shard().after(kHeartbeats, [this] { beat(); });
}

bool GroupMember::topics_have_changed() const {
    return std::ranges::any_of(counts_, [this](const auto& row) {
        return broker_->partitions_of(row.first) != row.second;
    });
}

void GroupMember::beat() {
    const auto now = broker_->shard().now();
    if (now_.revoked && now - revoked_at_ > kRebalance.count())
        return fail(ErrorCode::unknown_member_id);
    // Whoever has divided them sees that there are more.
    if (topics_have_changed()) revoke();
    if (ended_) return;
    if (now_.member_id.empty()) return beat_later();
    kafka::HeartbeatRequest request;
    request.group_id = ask_.group;
    request.generation_id = now_.generation;
    request.member_id = now_.member_id;
    ask<kafka::HeartbeatResponse>(request, 4, kCoordinatorPatience, &GroupMember::beaten);
}

void GroupMember::beaten(const kafka::HeartbeatResponse& response) {
    if (ended_) return;
    const auto code = response.error_code;
    if (code != ErrorCode::network_exception) heard_at_ = broker_->shard().now();
    const bool divided_again =
        code == ErrorCode::illegal_generation || code == ErrorCode::rebalance_in_progress;
    const bool unknown = code == ErrorCode::unknown_member_id;
    const bool goes_on = code == ErrorCode::none || kafka::retriable(code);
    if (!divided_again && !unknown && !goes_on) return fail(code);
    if (unknown) now_.member_id.clear();
    beat_later();
    if (!goes_on) revoke();
}

void GroupMember::revoke() {
    if (std::exchange(now_.revoked, true)) return;
    revoked_at_ = broker_->shard().now();
    tell_(now_);
}

/// By the coordinator, perhaps because the others come and go. That may be over at once, or never.
void GroupMember::refused(ErrorCode why) {
    const auto now = broker_->shard().now();
    if (!refused_since_) refused_since_ = now;
    const bool passing = why == ErrorCode::unknown_member_id ||
                         why == ErrorCode::illegal_generation ||
                         why == ErrorCode::rebalance_in_progress || kafka::retriable(why);
    if (!passing || now - *refused_since_ > kRefusedPatience.count()) return fail(why);
    if (why == ErrorCode::unknown_member_id) now_.member_id.clear();
    timer_ = broker_->shard().after(milliseconds(pauses_.next()), [this] { join(); });
}

void GroupMember::fail(ErrorCode why) {
    stop();
    leave();
    tell_({.error = {why, {}}, .member_id = now_.member_id, .generation = now_.generation});
}

void GroupMember::end(bool comes_again) {
    if (stop() && !comes_again && !now_.revoked && !has_hung()) leave();
}

/// This broker, or else it can't reach the coordinator. Its client may be a member through another
/// one by now, with the same id.
bool GroupMember::has_hung() const {
    return heard_at_ && broker_->shard().now() - *heard_at_ > kClientsPatience.count();
}

/// False if it was stopped before.
bool GroupMember::stop() {
    timer_.reset();
    return !std::exchange(ended_, true);
}

void GroupMember::leave() {
    if (now_.member_id.empty()) return;
    broker_->ask(
        kafka::encode_request(0, "grpc", leave_request(ask_.group, now_.member_id), 5).bytes,
        [self = shared_from_this()](const base::Result<base::Bytes>&) {}, kCoordinatorPatience);
}

}  // namespace broker::rpc

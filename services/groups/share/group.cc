#include "services/groups/share/group.h"

#include <algorithm>

#include "common/base/check.h"

namespace groups::share {

std::optional<std::string> check_heartbeat(const kafka::ShareGroupHeartbeatRequest& request) {
    constexpr size_t max_member_id_length = 36;
    if (request.member_id.empty() || request.member_id.size() > max_member_id_length)
        return "MemberId must have 1 to 36 characters.";
    if (request.group_id.empty()) return "GroupId can't be empty.";
    if (request.rack_id == "") return "RackId is empty.";
    if (request.member_epoch < consumer::leave_epoch) return "MemberEpoch is less than -1.";
    const auto& topics = request.subscribed_topic_names;
    if (request.member_epoch == 0 && (!topics || topics->empty()))
        return "A join needs SubscribedTopicNames.";
    return std::nullopt;
}

HeartbeatResult Group::heartbeat(const kafka::ShareGroupHeartbeatRequest& request,
                                 const Caller& caller, Turn& turn) {
    const int32_t epoch_before = epoch();
    // Like a consumer that owns no partition, it never has to revoke one.
    auto response = Base::heartbeat({.group_id = request.group_id,
                                     .member_id = request.member_id,
                                     .member_epoch = request.member_epoch,
                                     .rack_id = request.rack_id,
                                     .subscribed_topic_names = request.subscribed_topic_names,
                                     .topic_partitions = std::vector<kafka::TopicIdPartitions>()},
                                    caller, turn);
    HeartbeatResult result{.response = {.error_code = response.error_code,
                                        .error_message = std::move(response.error_message),
                                        .member_id = std::move(response.member_id),
                                        .member_epoch = response.member_epoch,
                                        .heartbeat_interval_ms = response.heartbeat_interval_ms,
                                        .assignment = std::move(response.assignment)}};
    if (response.error_code != kafka::ErrorCode::none || request.member_epoch < 0) return result;
    // A client restates its subscription after it has lost a response.
    if (request.subscribed_topic_names)
        result.response.assignment = {by_topic<kafka::TopicIdPartitions>(
            members().at(request.member_id).current.assigned.partitions)};
    result.call = initialize_subscribed(epoch() > epoch_before, turn);
    return result;
}

Record Group::encode(const consumer::ConsumerRecord& record) const {
    return to_record(ShareRecord{record.group, record.name, record.value});
}

const config::MembershipSettings& Group::membership() const {
    return cluster().share_settings(id()).membership;
}

assignment::Output Group::assign(assignment::Input& input) const {
    for (auto& [topic, count] : input.partition_counts)
        count = std::min(count, initialized_count(topic));
    return assignment::simple(input);
}

bool Group::awaits_topics(const consumer::Member& member) const {
    if (is_fully_initialized()) return false;
    return std::ranges::any_of(member.metadata.topics, [this](const std::string& name) {
        const auto topic = cluster().topic(name);
        return topic && initialized_count(topic->id) < topic->partitions;
    });
}

/// A new group's first target is empty, as nothing is initialized yet. It does not delay the next.
int64_t Group::target_delay_ms(Now now) const {
    const bool idle = std::ranges::all_of(
        members(), [](const auto& entry) { return entry.second.target.partitions.empty(); });
    return idle ? 0 : Base::target_delay_ms(now);
}

void Group::replay(ShareRecord record) {
    if (auto* state = std::get_if<std::optional<StatePartitions>>(&record.value))
        state_ = std::move(*state);
    else
        Base::replay({std::move(record.group), std::move(record.name),
                      std::get<consumer::ConsumerRecord::Value>(std::move(record.value))});
}

std::vector<Record> Group::records() const {
    std::vector<Record> all;
    for (const auto& record : Base::records()) all.push_back(encode(record));
    if (state_) all.push_back(to_record(ShareRecord{id(), {}, state_}));
    return all;
}

std::vector<Record> Group::tombstones() const {
    CHECK(is_empty());
    return {encode({id(), {}, std::optional<consumer::TargetEpoch>()}),
            to_record(ShareRecord{id(), {}, std::optional<StatePartitions>()}),
            encode({id(), {}, std::optional<consumer::GroupEpoch>()})};
}

void Group::resume(Turn& turn) {
    Base::resume(turn);
    // After a write that took too long, the call may never have been handed out. Another
    // initialization is safe even if it was, as it has a higher epoch.
    if (call_ && call_->kind == StateCall::Kind::initialize) call_.reset();
}

void Group::undone(Turn& turn) {
    Base::undone(turn);
    initialized_at_.reset();
    if (call_ && call_->epoch > epoch()) call_.reset();
}

const std::optional<std::string>& Group::protocol_type() {
    static const std::optional<std::string> type = "share";
    return type;
}

kafka::ShareGroupDescribeResponse::DescribedGroup Group::describe() const {
    kafka::ShareGroupDescribeResponse::DescribedGroup group{
        .group_id = id(),
        .group_state = std::string(state_name()),
        .group_epoch = epoch(),
        .assignment_epoch = assignment_epoch(),
        .assignor_name = "simple"};
    for (const auto& [member_id, member] : members())
        group.members.push_back(
            {.member_id = member_id,
             .rack_id = member.metadata.rack_id,
             .member_epoch = member.current.epoch,
             .client_id = member.metadata.client_id,
             .client_host = member.metadata.client_host,
             .subscribed_topic_names = member.metadata.topics,
             .assignment = described(member.current.assigned.partitions, cluster())});
    return group;
}

}  // namespace groups::share

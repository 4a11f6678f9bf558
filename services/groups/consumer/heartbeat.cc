// ConsumerGroupHeartbeat, and the update of a member that it has in common with JoinGroup.
#include <algorithm>

#include "common/base/contains.h"
#include "services/groups/consumer/group.h"
#include "services/groups/consumer/pattern_search.h"
#include "spdlog/fmt/fmt.h"
#include "spdlog/fmt/ranges.h"

namespace groups::consumer {

using kafka::ErrorCode;

namespace {

Group::HeartbeatResponse rejection(ErrorCode error, std::string message) {
    return {.error_code = error, .error_message = std::move(message)};
}

const char* invalid_field(const Group::Heartbeat& request, int16_t version) {
    const int32_t epoch = request.member_epoch;
    if (request.member_id.empty() && (version >= 1 || epoch > 0 || epoch == leave_epoch))
        return "MemberId is empty.";
    if (request.group_id.empty()) return "GroupId can't be empty.";
    if (request.instance_id == "") return "InstanceId is empty.";
    if (request.rack_id == "") return "RackId is empty.";
    if (epoch < away_epoch) return "MemberEpoch is less than -2.";
    if (epoch == away_epoch && !request.instance_id) return "MemberEpoch -2 needs an InstanceId.";
    if (epoch != 0) return nullptr;
    if (request.rebalance_timeout_ms == -1) return "A join needs RebalanceTimeoutMs.";
    if (!request.topic_partitions || !request.topic_partitions->empty())
        return "A join needs an empty list of TopicPartitions.";
    if (!request.subscribed_topic_names && !request.subscribed_topic_regex)
        return "A join needs SubscribedTopicNames or SubscribedTopicRegex.";
    return nullptr;
}

Group::HeartbeatResponse not_a_member(ErrorCode error, const Group::Heartbeat& request) {
    if (error == ErrorCode::fenced_instance_id)
        return rejection(error, fmt::format("Another member has taken over instance id {}.",
                                            request.instance_id.value_or("")));
    return rejection(error, fmt::format("Member {} is not a member of group {}.", request.member_id,
                                        request.group_id));
}

/// The member's metadata after the heartbeat, or nullopt if it is unchanged.
std::optional<MemberMetadata> changed_metadata(
    const Member* member, const Group::Heartbeat& request, const Caller& caller,
    const std::optional<MemberMetadata::Streams>& streams) {
    MemberMetadata next;
    // A join states everything, so it inherits nothing.
    if (member != nullptr && request.member_epoch != 0) {
        const auto& old = member->metadata;
        const bool restates = request.rack_id || request.rebalance_timeout_ms != -1 ||
                              request.subscribed_topic_names || request.subscribed_topic_regex ||
                              request.server_assignor || old.streams != streams;
        if (!restates && !old.classic && old.client_id == caller.client_id &&
            old.client_host == caller.client_host)
            return std::nullopt;
        next = old;
    }
    if (request.instance_id) next.instance_id = request.instance_id;
    if (request.rack_id) next.rack_id = request.rack_id;
    if (request.rebalance_timeout_ms != -1)
        next.rebalance_timeout_ms = request.rebalance_timeout_ms;
    if (request.subscribed_topic_names) next.topics = sorted_set(*request.subscribed_topic_names);
    if (request.subscribed_topic_regex) next.pattern = *request.subscribed_topic_regex;
    if (request.server_assignor) next.assignor = request.server_assignor;
    next.client_id = caller.client_id;
    next.client_host = caller.client_host;
    next.classic.reset();
    next.streams = streams;
    if (member != nullptr && next == member->metadata) return std::nullopt;
    return next;
}

/// Roughly the memory that a member takes.
size_t member_bytes(const std::string& id, const MemberMetadata& m) {
    size_t bytes = sizeof(Member) + id.size() + m.client_id.size() + m.pattern.size() +
                   (m.instance_id ? m.instance_id->size() : 0) +
                   (m.rack_id ? m.rack_id->size() : 0);
    for (const auto& topic : m.topics) bytes += topic.size() + 1;
    if (m.streams) {
        bytes += m.streams->process_id.size() +
                 (m.streams->endpoint ? m.streams->endpoint->host.size() : 0);
        for (const auto& tag : m.streams->client_tags)
            bytes += sizeof(tag) + tag.key.size() + tag.value.size();
    }
    return bytes + (m.classic ? classic::metadata_bytes(m.classic->protocols) : 0);
}

}  // namespace

std::optional<Group::HeartbeatResponse> check_heartbeat(
    const Group::Heartbeat& request, int16_t version,
    const config::ConsumerGroupSettings& settings) {
    if (const char* why = invalid_field(request, version))
        return rejection(ErrorCode::invalid_request, why);
    if (request.server_assignor && !base::contains(settings.assignors, *request.server_assignor))
        return rejection(
            ErrorCode::unsupported_assignor,
            fmt::format("ServerAssignor {} is not supported. Supported assignors: {}.",
                        *request.server_assignor, fmt::join(settings.assignors, ", ")));
    return std::nullopt;
}

Group::HeartbeatResponse Group::heartbeat(const Heartbeat& request, const Caller& caller,
                                          Turn& turn,
                                          const std::optional<MemberMetadata::Streams>& streams) {
    if (request.member_epoch < 0) return leave(request, turn);
    const auto& member_id = request.member_id.empty() ? caller.member_suffix : request.member_id;
    Update next{.member_id = member_id};
    if (request.topic_partitions) next.owned = partition_set(*request.topic_partitions);
    auto rejected =
        request.member_epoch == 0 ? check_join(request, next) : check_epoch(request, next.owned);
    if (rejected) return *std::move(rejected);
    const Member* before = existing(next);
    next.metadata = changed_metadata(before, request, caller, streams);
    if (auto exceeded = check_bounds(next)) return *std::move(exceeded);

    // A member that is behind has lost a response.
    const bool behind = before == nullptr || before->current.epoch != request.member_epoch;
    const bool full = request.rebalance_timeout_ms != -1 && request.topic_partitions &&
                      (request.subscribed_topic_names || request.subscribed_topic_regex);
    const bool assignment_changed = update(std::move(next), caller, turn);

    auto& entry = *members_.find(member_id);
    const auto& current = entry.second.current;
    if (current.state == MemberState::unrevoked) start_rebalance_timer(entry.second, turn.now);
    else entry.second.rebalance_deadline = no_alarm;
    HeartbeatResponse response{.member_id = member_id,
                               .member_epoch = current.epoch,
                               .heartbeat_interval_ms = next_interval_ms(entry, turn.now)};
    renew_session(entry, response.heartbeat_interval_ms, turn.now);
    if (behind || full || assignment_changed)
        response.assignment = {by_topic<kafka::TopicIdPartitions>(current.assigned.partitions)};
    return response;
}

/// A static member takes the place of its instance's previous member, if that has left or uses the
/// classic protocol.
std::optional<Group::HeartbeatResponse> Group::check_join(const Heartbeat& request,
                                                          Update& next) const {
    const auto* holder = request.instance_id ? static_member(*request.instance_id) : nullptr;
    if (holder == nullptr || holder->first == next.member_id) return std::nullopt;
    const bool released =
        holder->second.current.epoch == away_epoch || holder->second.metadata.classic;
    if (!released || members_.contains(next.member_id))
        return rejection(ErrorCode::unreleased_instance_id,
                         fmt::format("Instance id {} is in use by member {}. Stop that member, or "
                                     "wait for its session to expire.",
                                     request.instance_id.value_or(""), holder->first));
    next.replaces = holder->first;
    return std::nullopt;
}

std::optional<Group::HeartbeatResponse> Group::check_epoch(const Heartbeat& request,
                                                           const Owned& owned) const {
    if (const auto e = check_member(request.member_id, request.instance_id); e != ErrorCode::none)
        return not_a_member(e, request);
    const auto& current = members_.at(request.member_id).current;
    const int32_t epoch = request.member_epoch;
    const bool lost_response = epoch < current.epoch && epoch == current.previous_epoch && owned &&
                               std::ranges::includes(current.assigned.partitions, *owned);
    const bool known_state = current.state == MemberState::stable ||
                             current.state == MemberState::unrevoked ||
                             current.state == MemberState::unreleased;
    if ((epoch == current.epoch || lost_response) && (known_state || (owned && owned->empty())))
        return std::nullopt;
    return rejection(ErrorCode::fenced_member_epoch,
                     fmt::format("The member sent epoch {}, and the coordinator has epoch {}. It "
                                 "must abandon its partitions and rejoin.",
                                 epoch, current.epoch));
}

const Member* Group::existing(const Update& next) const {
    const auto it = members_.find(next.replaces ? *next.replaces : next.member_id);
    return it == members_.end() ? nullptr : &it->second;
}

std::optional<Group::HeartbeatResponse> Group::check_bounds(const Update& next) const {
    if (!next.metadata) return std::nullopt;
    const Member* before = existing(next);
    const int32_t max_size = membership().max_size;
    if (before == nullptr && std::ssize(members_) >= max_size)
        return rejection(ErrorCode::group_max_size_reached,
                         fmt::format("The group has reached group.{}.max.size, {} members.",
                                     kafka::name(type()), max_size));
    size_t bytes = member_bytes(next.member_id, *next.metadata);
    for (const auto& [id, member] : members_)
        if (&member != before) bytes += member_bytes(id, member.metadata);
    if (bytes > config_->group_metadata_max_bytes)
        return rejection(ErrorCode::group_max_size_reached,
                         fmt::format("The members' subscriptions exceed {} bytes. Split the group, "
                                     "or subscribe by pattern.",
                                     config_->group_metadata_max_bytes));
    const auto& pattern = next.metadata->pattern;
    if (pattern.empty() || patterns_.contains(pattern)) return std::nullopt;
    if (const auto why = pattern_error(pattern))
        return rejection(ErrorCode::invalid_regular_expression,
                         fmt::format("SubscribedTopicRegex is not a valid RE2 pattern: {}.", *why));
    return std::nullopt;
}

Group::HeartbeatResponse Group::leave(const Heartbeat& request, Turn& turn) {
    if (const auto e = check_member(request.member_id, request.instance_id); e != ErrorCode::none)
        return not_a_member(e, request);
    if (request.member_epoch == leave_epoch) {
        remove({request.member_id}, "left", turn);
    } else {
        // Its partitions stay reserved for its successor, which may commit them in any epoch.
        auto& entry = *members_.find(request.member_id);
        CurrentAssignment away{.epoch = away_epoch,
                               .previous_epoch = entry.second.current.previous_epoch,
                               .assigned = entry.second.current.assigned};
        std::ranges::fill(away.assigned.epochs, 0);
        write(request.member_id, std::move(away), turn);
        entry.second.rebalance_deadline = no_alarm;
        renew_session(entry, session_timeout_ms(entry), turn.now);
    }
    return {.member_id = request.member_id, .member_epoch = request.member_epoch};
}

void Group::replace(const std::string& old_id, const std::string& new_id, Turn& turn) {
    Member member = members_.at(old_id);
    member.current.epoch = 0;
    member.current.previous_epoch = 0;
    erase_member(old_id, turn);
    write(new_id, std::move(member.metadata), turn);
    write(new_id, std::move(member.target), turn);
    write(new_id, std::move(member.current), turn);
}

bool Group::update(Update next, const Caller& caller, Turn& turn) {
    const auto& id = next.member_id;
    if (next.replaces) replace(*next.replaces, id, turn);
    bool is_new = false;
    bool topics_changed = false;
    bool pattern_changed = false;
    bool assignor_changed = false;
    if (next.metadata) {
        const auto it = members_.find(id);
        is_new = it == members_.end();
        const MemberMetadata old = is_new ? MemberMetadata{} : it->second.metadata;
        topics_changed =
            old.topics != next.metadata->topics || old.streams != next.metadata->streams;
        pattern_changed = old.pattern != next.metadata->pattern;
        const bool vote_changed = old.assignor != next.metadata->assignor;
        const auto old_assignor = vote_changed ? assignor() : std::string_view();
        write(id, *std::move(next.metadata), turn);
        assignor_changed = vote_changed && assignor() != old_assignor;
        if (pattern_changed) forget_if_unused(old.pattern, turn);
    }
    auto& entry = *members_.find(id);
    const bool matches_changed = resolve(entry.second.metadata.pattern, caller, turn);
    // A new pattern raises the epoch only once it is resolved.
    if (topics_changed || ((is_new || pattern_changed) && !awaits_pattern(entry.second)))
        bump_epoch(fmt::format("member {} {}", id, is_new ? "joined" : "changed its subscription"),
                   turn);
    else if (assignor_changed) bump_epoch(fmt::format("assignor changed to {}", assignor()), turn);
    else if (matches_changed) bump_epoch(pattern_matches_changed, turn);
    else refresh(turn);
    update_target(id, turn);
    const bool changed = reconcile(entry, next.owned, topics_changed || pattern_changed, turn);
    report_if_stable(turn);
    return changed;
}

}  // namespace groups::consumer

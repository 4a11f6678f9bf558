// StreamsGroupHeartbeat, which becomes the heartbeat of a consumer group.
#include <algorithm>

#include "services/groups/streams/group.h"
#include "spdlog/fmt/fmt.h"

namespace groups::streams {

using kafka::ErrorCode;
using kafka::StreamsTaskIds;

namespace {

bool has_long_id(const auto& entries) {
    return entries && std::ranges::any_of(*entries, [](const auto& entry) {
               return entry.subtopology_id.size() > max_subtopology_id_bytes;
           });
}

const char* invalid_join_field(const Group::Request& request) {
    const auto is_empty = [](const auto& tasks) { return tasks && tasks->empty(); };
    if (request.rebalance_timeout_ms == -1)
        return "RebalanceTimeoutMs must be provided in first request.";
    if (!is_empty(request.active_tasks)) return "ActiveTasks must be empty when (re-)joining.";
    if (!is_empty(request.standby_tasks)) return "StandbyTasks must be empty when (re-)joining.";
    if (!is_empty(request.warmup_tasks)) return "WarmupTasks must be empty when (re-)joining.";
    if (!request.topology) return "Topology must be non-null when (re-)joining.";
    for (const auto& subtopology : request.topology->subtopologies)
        if (!subtopology.source_topic_regex.empty())
            return "Regular expressions for source topics are not supported yet.";
    return nullptr;
}

const char* invalid_field(const Group::Request& request) {
    const int32_t epoch = request.member_epoch;
    if (request.member_id.empty()) return "MemberId can't be empty.";
    if (request.group_id.empty()) return "GroupId can't be empty.";
    if (request.instance_id == "") return "InstanceId can't be empty.";
    if (request.rack_id == "") return "RackId can't be empty.";
    if (epoch < consumer::away_epoch) return "MemberEpoch is less than -2.";
    if (epoch == consumer::away_epoch && !request.instance_id) return "InstanceId can't be null.";
    if (has_long_id(request.active_tasks) || has_long_id(request.standby_tasks) ||
        has_long_id(request.warmup_tasks) || has_long_id(request.task_offsets))
        return "A task has a subtopology that is not in the topology.";
    if (epoch == 0) return invalid_join_field(request);
    const bool has_tasks = request.active_tasks.has_value();
    if (request.standby_tasks.has_value() != has_tasks ||
        request.warmup_tasks.has_value() != has_tasks)
        return "If one task-type is non-null, all must be non-null.";
    return request.topology ? "Topology can only be provided when (re-)joining." : nullptr;
}

/// Returns nullopt if they are unchanged.
std::optional<PartitionSet> owned_tasks(const Group::Request& request) {
    if (!request.active_tasks) return std::nullopt;
    PartitionSet tasks;
    const auto add = [&](const std::optional<std::vector<StreamsTaskIds>>& entries, Role role) {
        if (!entries) return;
        for (const auto& [subtopology, partitions] : *entries)
            for (const int32_t partition : partitions)
                tasks.push_back({packed_id(subtopology, role), partition});
    };
    add(request.active_tasks, Role::active);
    add(request.standby_tasks, Role::standby);
    add(request.warmup_tasks, Role::warmup);
    return sorted_set(std::move(tasks));
}

kafka::StreamsTopology sorted(kafka::StreamsTopology topology) {
    std::ranges::sort(topology.subtopologies, {}, &kafka::StreamsSubtopology::subtopology_id);
    return topology;
}

}  // namespace

std::optional<HeartbeatResult> check_heartbeat(const Group::Request& request) {
    if (const char* why = invalid_field(request))
        return HeartbeatResult::rejected(ErrorCode::invalid_request, why);
    if (auto why = request.topology ? topology_error(*request.topology) : std::nullopt)
        return HeartbeatResult::rejected(ErrorCode::streams_invalid_topology, std::move(why));
    return std::nullopt;
}

HeartbeatResult Group::heartbeat(const Request& request, const Caller& caller, Turn& turn) {
    const auto owned = owned_tasks(request);
    if (auto why = owned ? check_tasks(request, *owned) : std::nullopt)
        return HeartbeatResult::rejected(ErrorCode::invalid_request, std::move(why));
    if (request.topology) {
        auto brought = sorted(*request.topology);
        if (auto why = check_topology(brought))
            return HeartbeatResult::rejected(ErrorCode::invalid_request, std::move(why));
        prepare_join(std::move(brought), turn);
    }
    note_progress(request);
    Base::Heartbeat plain{.group_id = request.group_id,
                          .member_id = request.member_id,
                          .member_epoch = request.member_epoch,
                          .instance_id = request.instance_id,
                          .rack_id = request.rack_id,
                          .rebalance_timeout_ms = request.rebalance_timeout_ms};
    if (owned) plain.topic_partitions = by_topic<kafka::TopicIdPartitions>(*owned);
    auto outcome = Base::heartbeat(plain, caller, turn, details_of(request));
    if (progress_.size() > members().size())
        std::erase_if(progress_,
                      [this](const auto& one) { return !members().contains(one.first); });
    if (outcome.error_code != ErrorCode::none)
        return HeartbeatResult::rejected(outcome.error_code, std::move(outcome.error_message));
    if (request.shutdown_application && !shutdown_by_) shutdown_by_ = request.member_id;
    HeartbeatResult result{.response = {.member_id = request.member_id,
                                        .member_epoch = outcome.member_epoch,
                                        .heartbeat_interval_ms = outcome.heartbeat_interval_ms}};
    if (request.member_epoch < 0) return result;
    const PartitionSet& tasks = members().at(request.member_id).current.assigned.partitions;
    // Tasks can change without a new epoch, so only a member's report shows that it missed them.
    if (outcome.assignment || (owned && *owned != tasks)) {
        result.response.active_tasks = by_subtopology<StreamsTaskIds>(tasks, Role::active);
        result.response.standby_tasks = by_subtopology<StreamsTaskIds>(tasks, Role::standby);
        result.response.warmup_tasks = by_subtopology<StreamsTaskIds>(tasks, Role::warmup);
    }
    complete(request, turn.now, result);
    return result;
}

std::optional<std::string> Group::check_topology(const kafka::StreamsTopology& brought) const {
    if (!topology_ || brought.epoch < topology_->epoch || brought == *topology_)
        return std::nullopt;
    return "Topology updates are not supported yet. To keep the group's offsets, stop all "
           "instances, and run the new version once with group.protocol=classic.";
}

/// A member may still report a task whose topic has shrunk since. One in another epoch is fenced.
std::optional<std::string> Group::check_tasks(const Request& request,
                                              const PartitionSet& owned) const {
    const auto member = members().find(request.member_id);
    if (member == members().end() || member->second.current.epoch != request.member_epoch ||
        layout().problem)
        return std::nullopt;
    const auto& current = member->second.current;
    for (const Task& task : owned) {
        const Task active = in_role(task, Role::active);
        if (!has(layout().stateful, active) && !has(layout().stateless, active) &&
            !has(current.assigned.partitions, task) && !has(current.revoking.partitions, task))
            return fmt::format("Task {} for subtopology {} is not in the topology.", task.index,
                               subtopology_of(task));
    }
    return std::nullopt;
}

void Group::prepare_join(kafka::StreamsTopology brought, Turn& turn) {
    if (!topology_) {
        StreamsRecord record{id(), {}, std::optional(std::move(brought))};
        turn.change(to_record(record));
        replay(std::move(record));
    }
    if (!is_empty()) return;
    shutdown_by_.reset();
    first_target_at_ = turn.now.instant + streams_settings().initial_rebalance_delay_ms;
}

/// A join states everything, so it inherits nothing.
consumer::MemberMetadata::Streams Group::details_of(const Request& request) const {
    consumer::MemberMetadata::Streams details;
    if (request.topology) details.topology_epoch = request.topology->epoch;
    else if (const auto member = members().find(request.member_id); member != members().end())
        details = member->second.metadata.streams.value_or(details);
    if (request.process_id) details.process_id = *request.process_id;
    if (request.user_endpoint) details.endpoint = request.user_endpoint;
    if (request.client_tags) details.client_tags = *request.client_tags;
    return details;
}

/// This comes before the checks of the member, because its heartbeat may compute the next target.
void Group::note_progress(const Request& request) {
    if (request.task_offsets) progress_[request.member_id].offsets = *request.task_offsets;
    if (request.task_end_offsets)
        progress_[request.member_id].end_offsets = *request.task_end_offsets;
}

void Group::complete(const Request& request, Now now, HeartbeatResult& result) {
    Response& response = result.response;
    const auto& options = streams_settings();
    response.task_offset_interval_ms = options.task_offset_interval_ms;
    response.acceptable_recovery_lag = options.acceptable_recovery_lag;
    response.status = statuses(members().at(request.member_id), now);
    response.endpoint_information_epoch = endpoints().epoch;
    if (request.endpoint_information_epoch != endpoints().epoch)
        response.partitions_by_user_endpoint = endpoints().list;
    result.missing_topics = layout().missing_topics;
}

std::vector<Status> Group::statuses(const consumer::Member& member, Now now) const {
    std::vector<Status> out;
    if (const auto& details = member.metadata.streams;
        details && details->topology_epoch < topology().epoch)
        out.push_back(
            {StatusCode::stale_topology,
             fmt::format("The member's topology epoch {} is behind the group's topology epoch {}.",
                         details->topology_epoch, topology().epoch)});
    if (epoch() > assignment_epoch())
        out.push_back({StatusCode::assignment_delayed,
                       fmt::format("Assignment delayed due to the configured {}.",
                                   now.instant < first_target_at_ ? "initial rebalance delay"
                                                                  : "assignment interval")});
    if (const auto& problem = layout().problem) out.push_back(*problem);
    if (shutdown_by_)
        out.push_back({StatusCode::shutdown_application,
                       fmt::format("Streams group member {} encountered a fatal error and "
                                   "requested a shutdown for the entire application.",
                                   *shutdown_by_)});
    return out;
}

}  // namespace groups::streams

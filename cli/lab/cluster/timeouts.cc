#include "cli/lab/cluster/timeouts.h"

#include <algorithm>

#include "cli/cluster/groups.h"
#include "common/kafka/messages/leave_group.h"
#include "common/kafka/messages/streams_group_heartbeat.h"

namespace lab {

namespace {

base::Status remove_members(cli::KafkaClient& client, const kafka::GroupDescription& group) {
    kafka::LeaveGroupRequest request{.group_id = group.group_id};
    for (const kafka::MemberDescription& member : group.members)
        request.members.push_back(
            {member.member_id, member.instance_id, "moldau lab expired the session"});
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::LeaveGroupResponse>(
                                              client.coordinator(group.group_id), request));
    return cli::check_error(response.error_code, "can't remove the members of " + group.group_id);
}

/// LeaveGroup does not apply to them, so each one leaves by a heartbeat.
base::Status remove_streams_members(cli::KafkaClient& client,
                                    const kafka::GroupDescription& group) {
    for (const kafka::MemberDescription& member : group.members) {
        const kafka::StreamsGroupHeartbeatRequest request{
            .group_id = group.group_id, .member_id = member.member_id, .member_epoch = -1};
        ASSIGN_OR_RETURN(const auto response, client.call<kafka::StreamsGroupHeartbeatResponse>(
                                                  client.coordinator(group.group_id), request));
        if (response.error_code == kafka::ErrorCode::unknown_member_id) continue;
        RETURN_IF_ERROR(
            cli::check_error(response.error_code, "can't remove a member of " + group.group_id));
    }
    return base::ok();
}

}  // namespace

base::Status expire_sessions(cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto groups, cli::list_groups(client));
    for (const cli::ListedGroup& listed : groups) {
        const auto group = cli::describe_group(client, listed.group_id);
        if (absl::IsNotFound(group.status())) continue;
        RETURN_IF_ERROR(group.status());
        if (group->type == kafka::GroupType::share || group->members.empty()) continue;
        const bool is_streams = group->type == kafka::GroupType::streams;
        RETURN_IF_ERROR(is_streams ? remove_streams_members(client, *group)
                                   : remove_members(client, *group));
    }
    return base::ok();
}

base::Result<Transactions> ongoing_transactions(cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto ongoing,
                     cli::list_transactions(client, {.state_filters = {"Ongoing"}}));
    Transactions out;
    for (const cli::ListedTransaction& listed : ongoing) {
        ASSIGN_OR_RETURN(out.emplace_back(), cli::describe_transaction(client, listed.id));
    }
    return out;
}

base::Status expire_transactions(cli::KafkaClient& client,
                                 const std::optional<Transactions>& only) {
    ASSIGN_OR_RETURN(const Transactions ongoing, ongoing_transactions(client));
    for (const cli::DescribedTransaction& open : ongoing) {
        const auto is_same = [&](const cli::DescribedTransaction& other) {
            return other.producer_id == open.producer_id &&
                   other.transaction_start_time_ms == open.transaction_start_time_ms;
        };
        if (!only || std::ranges::any_of(*only, is_same))
            RETURN_IF_ERROR(cli::fence_producer(client, open));
    }
    return base::ok();
}

}  // namespace lab

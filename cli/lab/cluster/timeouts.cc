#include "cli/lab/cluster/timeouts.h"

#include "cli/cluster/groups.h"
#include "cli/cluster/transactions.h"
#include "common/kafka/messages/leave_group.h"

namespace lab {

base::Status expire_sessions(cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto groups, cli::list_groups(client));
    for (const cli::ListedGroup& listed : groups) {
        const auto group = cli::describe_group(client, listed.group_id);
        if (absl::IsNotFound(group.status())) continue;
        RETURN_IF_ERROR(group.status());
        if (group->type == kafka::GroupType::share || group->members.empty()) continue;
        kafka::LeaveGroupRequest request{.group_id = group->group_id};
        for (const kafka::MemberDescription& member : group->members)
            request.members.push_back(
                {member.member_id, member.instance_id, "moldau lab expired the session"});
        ASSIGN_OR_RETURN(const auto response, client.call<kafka::LeaveGroupResponse>(
                                                  client.coordinator(group->group_id), request));
        RETURN_IF_ERROR(cli::check_error(response.error_code,
                                         "can't remove the members of " + group->group_id));
    }
    return base::ok();
}

base::Status expire_transactions(cli::KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto ongoing,
                     cli::list_transactions(client, {.state_filters = {"Ongoing"}}));
    for (const cli::ListedTransaction& listed : ongoing) {
        ASSIGN_OR_RETURN(const auto open, cli::describe_transaction(client, listed.id));
        RETURN_IF_ERROR(cli::fence_producer(client, open));
    }
    return base::ok();
}

}  // namespace lab

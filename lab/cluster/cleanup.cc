#include "lab/cluster/cleanup.h"

#include <chrono>
#include <iterator>

#include "cli/cluster/groups.h"
#include "cli/cluster/topics.h"
#include "cli/terminal/output.h"
#include "kafka/messages/describe_groups.h"

namespace cli::trial {
namespace {

/// Returns kAborted if the group has members.
base::Status look_for_members(KafkaClient& client, const std::string& group) {
    kafka::DescribeGroupsRequest request;
    request.groups.push_back(group);
    ASSIGN_OR_RETURN(Connection* const coordinator, client.coordinator(group));
    ASSIGN_OR_RETURN(const auto answer,
                     coordinator->call<kafka::DescribeGroupsResponse>(request, client.deadline()));
    for (const auto& one : answer.groups)
        if (!one.members.empty())
            return absl::AbortedError(counted(std::ssize(one.members), "member") +
                                      " did not leave it");
    return base::ok();
}

}  // namespace

void remove_traces(const Traces& traces, const Common& clients,
                   base::Function<void(const std::string& line)> tell) {
    // A member whose last request was lost stays in the group until its session expires after 45 s.
    constexpr std::chrono::seconds patience{60};
    auto client = KafkaClient::connect(clients, std::chrono::steady_clock::now() + patience);
    const auto remove = [&](const std::string& what, auto ask) {
        const base::Status done = client.ok() ? client->retry(ask) : client.status();
        if (!done.ok() && !absl::IsNotFound(done))
            tell("the " + what + " stays there: " + base::message(done));
    };
    remove("topic " + traces.topic, [&] { return delete_topic(*client, traces.topic); });
    if (traces.group.empty()) return;
    remove("group " + traces.group, [&] {
        RETURN_IF_ERROR(look_for_members(*client, traces.group));
        return delete_group(*client, traces.group);
    });
}

}  // namespace cli::trial

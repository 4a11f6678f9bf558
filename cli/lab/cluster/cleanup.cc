#include "cli/lab/cluster/cleanup.h"

#include <chrono>
#include <iterator>

#include "cli/cluster/groups.h"
#include "cli/cluster/topics.h"
#include "cli/terminal/output.h"

namespace lab {
namespace {

/// Returns kAborted if the group has members.
base::Status check_no_members(cli::KafkaClient& client, const std::string& group) {
    ASSIGN_OR_RETURN(const auto found, cli::describe_group(client, group));
    if (found.members.empty()) return base::ok();
    return absl::AbortedError(cli::counted(std::ssize(found.members), "member") +
                              " did not leave it");
}

}  // namespace

void clean_up(const CreatedResources& resources, const cli::Common& clients,
              base::Function<void(const std::string& line)> warn) {
    // A member whose last request was lost stays in the group until its session expires after 45 s.
    constexpr std::chrono::seconds timeout{60};
    auto client = cli::KafkaClient::connect(clients, std::chrono::steady_clock::now() + timeout);
    const auto remove = [&](const std::string& what, auto attempt) {
        const base::Status done = client.ok() ? client->retry(attempt) : client.status();
        if (!done.ok() && !absl::IsNotFound(done))
            warn("the " + what + " stays there: " + base::message(done));
    };
    remove("topic " + resources.topic, [&] {
        return cli::delete_topic(*client, resources.topic, kafka::Disposal::erase).status();
    });
    if (resources.group.empty()) return;
    remove("group " + resources.group, [&] {
        RETURN_IF_ERROR(check_no_members(*client, resources.group));
        return cli::delete_group(*client, resources.group);
    });
}

}  // namespace lab

// LocalCluster's faults that stand for an operator's mistakes.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "cli/client/kafka_client.h"
#include "cli/cluster/overview.h"
#include "cli/lab/faults/local_cluster.h"
#include "common/base/contains.h"

namespace lab {
namespace {

/// A warning begins with its nodes, as in "nodes 0,2: ".
bool warns_of(const std::string& warning, int32_t broker) {
    const std::vector<std::string> subject =
        absl::StrSplit(warning.substr(0, warning.find(':')), absl::ByAnyChar(" ,"));
    return base::contains(subject, std::to_string(broker));
}

std::vector<std::string> broker_command(FaultAction action, int32_t broker) {
    if (action == FaultAction::cancel_decommission)
        return {"broker", "decommission", std::to_string(broker), "--cancel"};
    return {"broker", std::string(name_of(action)), std::to_string(broker)};
}

bool is_refusal(int exit_code) {
    return exit_code == static_cast<int>(cli::Exit::error) ||
           exit_code == static_cast<int>(cli::Exit::unmet);
}

}  // namespace

base::Status LocalCluster::misconfigure(const ActionRequest& request) {
    for (const int32_t id : request.brokers) {
        RETURN_IF_ERROR(stop({id}));
        members_[static_cast<size_t>(id)].settings.set.push_back(request.option);
        RETURN_IF_ERROR(start({id}));
    }
    return base::ok();
}

/// A clean shutdown could wait for a quorum that other faults have taken away.
base::Status LocalCluster::reconfigure(const std::vector<int32_t>& brokers) {
    for (const int32_t id : brokers)
        members_[static_cast<size_t>(id)].settings.set = options_of(id);
    return kill(brokers);
}

bool LocalCluster::is_named_as_misconfigured(int32_t broker) const {
    auto client =
        cli::KafkaClient::connect(clients_, std::chrono::steady_clock::now() + check_timeout);
    if (!client.ok()) return false;
    const auto overview = cli::cluster_overview(*client);
    return overview.ok() &&
           std::ranges::any_of(overview->config_warnings, [&](const std::string& warning) {
               return warns_of(warning, broker);
           });
}

base::Result<cli::local::SubprocessResult> LocalCluster::run_command(
    std::vector<std::string> arguments, std::chrono::seconds timeout) const {
    ASSIGN_OR_RETURN(const std::string program, cli::local::own_program());
    arguments.insert(arguments.begin(), program);
    return cli::local::run_subprocess(std::move(arguments), path_ + "/command.log", timeout);
}

std::vector<std::string> LocalCluster::as_client(std::vector<std::string> arguments) const {
    arguments.insert(arguments.end(), {"-b", clients_.bootstrap});
    if (!clients_.command_config.empty())
        arguments.insert(arguments.end(), {"--command-config", clients_.command_config});
    return arguments;
}

/// Runs the program itself, since its checks are among the safeguards under test.
base::Status LocalCluster::run_broker_command(const ActionRequest& request) const {
    constexpr std::chrono::seconds timeout{90};  // above the commands' own
    for (const int32_t id : request.brokers) {
        ASSIGN_OR_RETURN(const cli::local::SubprocessResult result,
                         run_command(as_client(broker_command(request.action, id)), timeout));
        const std::string response = result.output.substr(0, result.output.find('\n'));
        if (!result.exit_code || (*result.exit_code != 0 && !is_refusal(*result.exit_code)))
            return base::precondition("`" + text_of({request.action, {id}}) +
                                      "` was neither done nor refused: " + result.output);
        if (request.on_detail) request.on_detail(response);
    }
    return base::ok();
}

}  // namespace lab

#include "cli/lab/faults/external_cluster.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <iterator>
#include <thread>

#include "absl/strings/str_replace.h"
#include "cli/cluster/health.h"
#include "cli/cluster/quorum.h"
#include "cli/lab/cluster/risks.h"
#include "cli/local/faulty_disk.h"
#include "cli/local/process.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"
#include "common/base/file.h"

namespace lab {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::minutes restart_timeout{10};  // a broker may need to read its log
constexpr std::chrono::minutes command_timeout{2};

std::string address(const Watch::Broker& broker) {
    return broker.host + ":" + std::to_string(broker.port);
}

/// Whether a broker serves clients after the action; nullopt if the action does not change that.
std::optional<bool> serves_after(FaultAction action) {
    switch (action) {
        case FaultAction::start:
        case FaultAction::resume:
            return true;
        case FaultAction::stop:
        case FaultAction::kill:
        case FaultAction::pause:
        case FaultAction::lose_power:
        case FaultAction::lose_disk:
            return false;
        default:
            return std::nullopt;
    }
}

/// Rejects placeholders without a value, which would change the meaning of the command.
base::Status check_placeholders(const std::string& command, FaultAction action, bool has_names) {
    const bool of_link = action == FaultAction::cut || action == FaultAction::join;
    const auto has = [&](const char* word) { return command.find(word) != std::string::npos; };
    if (!has_names && (has("{name}") || has("{other_name}")))
        return base::precondition("without --on nobody knows the container or pod in `" + command +
                                  "`");
    if (!of_link && (has("{other}") || has("{other_name}") || has("{other_host}")))
        return base::precondition("only cut and join have another broker, as in `" + command + "`");
    return base::ok();
}

}  // namespace

base::Result<std::unique_ptr<ExternalCluster>> ExternalCluster::find(Options options) {
    ASSIGN_OR_RETURN(cli::Access access, cli::read_access(options.clients.command_config));
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(options.clients));
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
    for (const Watch::Broker& broker : metadata.brokers)
        if (!options.commands.empty() && !is_shell_safe(broker.host))
            return base::precondition("broker " + std::to_string(broker.node_id) +
                                      " calls itself '" + broker.host +
                                      "', which is no name for a command");
    std::unique_ptr<ExternalCluster> out(
        new ExternalCluster(std::move(options), std::move(access), metadata.brokers));
    RETURN_IF_ERROR(out->reach_all());
    if (out->options_.platform) RETURN_IF_ERROR(out->find_names());
    const auto voters = out->count_voters_if_healthy();
    if (absl::IsCancelled(voters.status())) return voters.status();
    if (!voters.ok())
        return base::precondition("a fault might take partitions out of service now: " +
                                  base::message(voters.status()));
    out->voters_ = *voters;
    for (const std::string& one : risks_of(client, metadata))
        out->options_.console.print("note: " + one);
    return out;
}

base::Status ExternalCluster::reach_all() const {
    for (const Watch::Broker& broker : brokers_) {
        // A busy machine delays a handshake, and a stale NAT entry swallows a whole connection.
        const auto deadline = options_.clients.deadline();
        base::Status reached = reach(broker);
        while (absl::IsDeadlineExceeded(reached) && Clock::now() < deadline)
            reached = reach(broker);
        if (absl::IsCancelled(reached)) return reached;
        if (!reached.ok())
            return base::precondition("broker " + std::to_string(broker.node_id) +
                                      " tells clients to connect to " + address(broker) +
                                      ", and does not answer there: " + base::message(reached));
    }
    return base::ok();
}

base::Status ExternalCluster::find_names() {
    const std::string output = options_.log_path + ".names";
    RETURN_IF_ERROR(shell(options_.platform->list_command(), output));
    ASSIGN_OR_RETURN(const std::string listing, base::read_file(output));
    ASSIGN_OR_RETURN(names_, options_.platform->names(brokers_, listing));
    return base::ok();
}

/// Returns the number of voters. All topics count, as they belong to the cluster's users.
/// kFailedPrecondition, with the reason: the cluster can't spare a broker now.
base::Result<size_t> ExternalCluster::count_voters_if_healthy() const {
    constexpr std::chrono::seconds timeout{5};
    ASSIGN_OR_RETURN(cli::KafkaClient client,
                     cli::KafkaClient::connect(options_.clients, Clock::now() + timeout));
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
    if (metadata.brokers.size() < brokers_.size())
        return base::precondition("not all brokers are in service");
    const std::vector<std::string> topics = cli::topics_out_of_sync(metadata);
    if (!topics.empty())
        return base::precondition("not all replicas of " + topics.front() + " are in sync");
    const auto quorum = client.retry([&] { return cli::describe_quorum(client); });
    if (absl::IsFailedPrecondition(quorum.status())) return 0;
    RETURN_IF_ERROR(quorum.status());
    const std::vector<int32_t> silent = kafka_client::unheard_voters(*quorum);
    if (!silent.empty())
        return base::precondition("the active controller does not hear controller " +
                                  cli::joined(silent));
    return quorum->voters.size();
}

base::Result<bool> ExternalCluster::is_settled(bool in_sync) {
    constexpr std::chrono::milliseconds poll_interval{500};
    if (!in_sync) unsettled_.clear();
    if (!in_sync || Clock::now() < next_poll_) return false;
    const auto voters = count_voters_if_healthy();
    next_poll_ = Clock::now() + poll_interval;
    unsettled_ = voters.ok() ? "" : base::message(voters.status());
    if (voters.ok() && *voters < voters_) unsettled_ = "a controller is missing";
    return unsettled_.empty();
}

std::string ExternalCluster::text() const {
    return cli::counted(std::ssize(brokers_), "broker") + " at " + options_.clients.bootstrap +
           (options_.platform ? ", run by " + options_.platform->text() : "");
}

/// Returns an empty command if the operator must perform the action.
base::Result<std::string> ExternalCluster::command_for(FaultAction action) const {
    const auto found = options_.commands.find(name_of(action));
    if (found != options_.commands.end()) {
        RETURN_IF_ERROR(check_placeholders(found->second, action, options_.platform.has_value()));
        return found->second;
    }
    if (options_.platform) return options_.platform->command(action);
    return std::string();
}

bool ExternalCluster::is_certain(FaultAction action) const {
    return options_.platform && options_.platform->replaces_ended() &&
           !options_.commands.contains(name_of(action));
}

std::vector<int32_t> ExternalCluster::ended() const {
    std::vector<int32_t> out;
    if (local_path().empty()) return out;
    for (const Watch::Broker& one : brokers_)
        if (!cli::local::BrokerFolder(local_path(), one.node_id).process())
            out.push_back(one.node_id);
    return out;
}

std::optional<bool> ExternalCluster::has_hit_fault(FaultAction, int32_t broker) const {
    if (local_path().empty()) return std::nullopt;
    return cli::local::FaultyDisk({local_path(), broker}).was_hit();
}

base::Status ExternalCluster::check_supported(FaultAction action) const {
    if (!local_path().empty() && is_rule(action)) return base::ok();
    if (!local_path().empty() && needs_disk_shim(action))
        return cli::local::FaultyDisk({local_path(), brokers_.front().node_id}).check_enabled();
    if (action >= FaultAction::damage_log)
        return base::precondition(std::string(name_of(action)) +
                                  " is possible only with brokers that the lab starts");
    ASSIGN_OR_RETURN(const std::string shell_command, command_for(action));
    if (!shell_command.empty() || serves_after(action)) return base::ok();
    if (action == FaultAction::cut || action == FaultAction::join) return base::ok();
    return not_possible(action, "nobody could see it");
}

std::vector<Watch::Broker> ExternalCluster::brokers_of(const ActionRequest& request) const {
    std::vector<Watch::Broker> out;
    for (const Watch::Broker& one : brokers_)
        if (base::contains(request.brokers, one.node_id)) out.push_back(one);
    return out;
}

base::Status ExternalCluster::execute(const ActionRequest& request) {
    RETURN_IF_ERROR(check_supported(request.action));
    if (is_rule(request.action)) return rules_.execute(request);
    ASSIGN_OR_RETURN(const std::string shell_command, command_for(request.action));
    if (shell_command.empty()) return prompt_operator(request);
    std::vector<Watch::Broker> selected = brokers_of(request);
    // `moldau local start` refuses a broker that runs.
    if (request.action == FaultAction::start && !local_path().empty())
        std::erase_if(selected, [down = ended()](const Watch::Broker& broker) {
            return !base::contains(down, broker.node_id);
        });
    base::Status status;  // the first failure; the remaining brokers are still processed
    std::erase_if(selected, [&](const Watch::Broker& broker) {
        const base::Status done = command(shell_command, request, broker);
        status.Update(done);
        return !done.ok();
    });
    // A supervisor may restart a broker before the lab sees it down, except after a stop. Waiting
    // comes last, as one of several starting brokers may need the others before it responds.
    const bool starts = serves_after(request.action) == true;
    const bool stops = request.action == FaultAction::stop && !is_certain(request.action);
    if (starts || stops)
        for (const Watch::Broker& broker : selected)
            RETURN_IF_ERROR(wait_until(starts, broker, wait_timeout(stops)));
    return status;
}

/// Prompts for the brokers that still need the action. kFailedPrecondition: it remains undone.
base::Status ExternalCluster::prompt_operator(const ActionRequest& request) {
    std::vector<Watch::Broker> pending = brokers_of(request);
    const std::optional<bool> serves = serves_after(request.action);
    const auto all_match = [&] {
        if (serves)
            std::erase_if(pending, [&](const Watch::Broker& one) { return matches(*serves, one); });
        return pending.empty();
    };
    if (all_match()) return base::ok();
    // Without an observable effect, the lab could never detect completion.
    if (is_interrupted_ || (!serves && !request.is_observed))
        return base::precondition("it is left to people");
    ActionRequest remaining = request;
    remaining.brokers.clear();
    Addresses addresses;
    for (const Watch::Broker& one : pending) remaining.brokers.push_back(one.node_id);
    for (const Watch::Broker& one : brokers_) addresses[one.node_id] = address(one);
    const std::string description = text_of(remaining, addresses);
    if (description == given_up_) return base::precondition("it is left to people");
    ManualStep step{.description = description, .is_done = [&] {
                        return all_match() || (request.is_observed && request.is_observed());
                    }};
    step.needs_confirmation = !serves;
    base::Status done = request_manual_step(std::move(step), options_.console);
    if (absl::IsFailedPrecondition(done)) given_up_ = description;
    return done;
}

/// How long a broker may take to start or stop serving.
std::chrono::seconds ExternalCluster::wait_timeout(bool stops) const {
    constexpr std::chrono::seconds after_interrupt{60};
    return is_interrupted_ ? after_interrupt : stops ? command_timeout : restart_timeout;
}

/// A command for a link runs once for each peer.
base::Status ExternalCluster::command(const std::string& text, const ActionRequest& request,
                                      const Watch::Broker& broker) {
    const auto run = [&](const std::string& other, const std::string& other_name,
                         const std::string& other_host) {
        return shell(absl::StrReplaceAll(
            text, {{"{broker}", std::to_string(broker.node_id)},
                   {"{name}", names_[broker.node_id]},
                   {"{host}", broker.host},
                   {"{port}", std::to_string(broker.port)},
                   {"{other}", other},
                   {"{other_name}", other_name},
                   {"{other_host}", other_host},
                   {"{ms}", std::to_string(static_cast<int64_t>(request.seconds * 1000))}}));
    };
    if (request.others.empty()) return run("", "", "");
    for (const Watch::Broker& other : brokers_)
        if (other.node_id != broker.node_id && base::contains(request.others, other.node_id))
            RETURN_IF_ERROR(run(std::to_string(other.node_id), names_[other.node_id], other.host));
    return base::ok();
}

/// Redirects standard output to the file `output`, if given. A signal to the lab does not interrupt
/// the command. kFailedPrecondition, with its output: it failed or timed out.
base::Status ExternalCluster::shell(const std::string& line, const std::string& output) {
    cli::local::Launch launch{.arguments = {"/bin/sh", "-c", line}, .log_path = options_.log_path};
    launch.dies_with_parent = true;
    if (!output.empty()) {
        launch.arguments.back() += " >\"$OUTPUT\"";
        launch.environment = {"OUTPUT=" + output};
    }
    std::error_code none_yet;
    const auto before = std::filesystem::file_size(options_.log_path, none_yet);
    ASSIGN_OR_RETURN(const cli::local::Process process, cli::local::launch(launch));
    if (!cli::local::wait_until_gone(process, Clock::now() + command_timeout)) {
        ::kill(-process.pid, SIGTERM);  // its process group includes the programs that it started
        return base::precondition("`" + line + "` takes longer than " +
                                  std::to_string(command_timeout.count()) +
                                  " min\nNobody can answer its questions: ssh asks none with -o "
                                  "BatchMode=yes.");
    }
    const std::optional<int> code = cli::local::exit_code_of_child(process);
    if (code == 0) return base::ok();
    const std::string text = base::read_file(options_.log_path).value_or("");
    return base::precondition("`" + line + "` ended with " +
                              (code ? "exit code " + std::to_string(*code) : "a signal") + "\n" +
                              text.substr(std::min(text.size(), none_yet ? 0 : before)));
}

base::Status ExternalCluster::wait_until(bool serves, const Watch::Broker& broker,
                                         std::chrono::seconds timeout) {
    const auto until = Clock::now() + timeout;
    while (!matches(serves, broker)) {
        if (options_.console.interrupted()) return absl::CancelledError("interrupted");
        if (Clock::now() > until)
            return base::precondition("broker " + std::to_string(broker.node_id) + " at " +
                                      address(broker) + (serves ? " does not answer" : " goes on") +
                                      " after " + std::to_string(timeout.count()) + " s");
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return base::ok();
}

/// Whether the broker serves, or is unreachable. A broker that rejects the lab is neither.
bool ExternalCluster::matches(bool serves, const Watch::Broker& broker) const {
    const base::Status reached = reach(broker);
    return serves ? reached.ok()
                  : absl::IsUnavailable(reached) || absl::IsDeadlineExceeded(reached);
}

base::Status ExternalCluster::reach(const Watch::Broker& broker) const {
    const cli::Endpoint endpoint{broker.host, static_cast<uint16_t>(broker.port)};
    return cli::Connection::open(endpoint, access_, Clock::now() + std::chrono::seconds(2))
        .status();
}

}  // namespace lab

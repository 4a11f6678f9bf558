#include "lab/faults/external_cluster.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <iterator>
#include <thread>

#include "absl/strings/str_replace.h"
#include "base/file.h"
#include "cli/cluster/health.h"
#include "cli/cluster/quorum.h"
#include "cli/local/process.h"
#include "cli/terminal/output.h"
#include "lab/cluster/risks.h"

namespace cli::trial {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::minutes restart_patience{10};  // a broker may need to read its log
constexpr std::chrono::minutes command_patience{2};

std::string address(const Watch::Broker& broker) {
    return broker.host + ":" + std::to_string(broker.port);
}

/// Whether a broker serves clients after the action; nullopt if the action does not change that.
std::optional<bool> serves_after(Deed deed) {
    switch (deed) {
        case Deed::start:
        case Deed::resume:
            return true;
        case Deed::stop:
        case Deed::kill:
        case Deed::pause:
        case Deed::lose_power:
        case Deed::lose_disk:
            return false;
        default:
            return std::nullopt;
    }
}

/// Rejects placeholders without a value, which would change the meaning of the command.
base::Status can_fill_in(const std::string& command, Deed deed, bool has_names) {
    const bool of_link = deed == Deed::cut || deed == Deed::join;
    const auto has = [&](const char* word) { return command.find(word) != std::string::npos; };
    if (!has_names && (has("{name}") || has("{other_name}")))
        return base::precondition("without --on nobody knows the container or pod in `" + command +
                                  "`");
    if (!of_link && (has("{other}") || has("{other_name}") || has("{other_host}")))
        return base::precondition("only cut and join have another broker, as in `" + command + "`");
    return base::ok();
}

}  // namespace

base::Result<std::unique_ptr<ForeignCluster>> ForeignCluster::find(Way way) {
    ASSIGN_OR_RETURN(Access access, read_access(way.clients.command_config));
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(way.clients));
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
    for (const Watch::Broker& broker : metadata.brokers)
        if (!way.commands.empty() && !is_plain(broker.host))
            return base::precondition("broker " + std::to_string(broker.node_id) +
                                      " calls itself '" + broker.host +
                                      "', which is no name for a command");
    std::unique_ptr<ForeignCluster> out(
        new ForeignCluster(std::move(way), std::move(access), metadata.brokers));
    RETURN_IF_ERROR(out->reach_all());
    if (out->way_.platform) RETURN_IF_ERROR(out->find_names());
    const auto voters = out->voters_if_whole();
    if (absl::IsCancelled(voters.status())) return voters.status();
    if (!voters.ok())
        return base::precondition("a fault might take partitions out of service now: " +
                                  base::message(voters.status()));
    out->voters_ = *voters;
    for (const std::string& one : risks_of(client, metadata)) out->way_.talk.tell("note: " + one);
    return out;
}

base::Status ForeignCluster::reach_all() const {
    for (const Watch::Broker& broker : brokers_) {
        const base::Status reached = reach(broker);
        if (absl::IsCancelled(reached)) return reached;
        if (!reached.ok())
            return base::precondition("broker " + std::to_string(broker.node_id) +
                                      " tells clients to connect to " + address(broker) +
                                      ", and does not answer there: " + base::message(reached));
    }
    return base::ok();
}

base::Status ForeignCluster::find_names() {
    const std::string output = way_.log_path + ".names";
    RETURN_IF_ERROR(shell(way_.platform->question(), output));
    ASSIGN_OR_RETURN(const std::string answer, base::read_file(output));
    ASSIGN_OR_RETURN(names_, way_.platform->names(brokers_, answer));
    return base::ok();
}

/// Returns the number of voters. All topics count, as they belong to the cluster's users.
/// kFailedPrecondition, with the reason: the cluster can't spare a broker now.
base::Result<size_t> ForeignCluster::voters_if_whole() const {
    constexpr std::chrono::seconds longest_answer{5};
    ASSIGN_OR_RETURN(KafkaClient client,
                     KafkaClient::connect(way_.clients, Clock::now() + longest_answer));
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::nullopt));
    if (metadata.brokers.size() < brokers_.size())
        return base::precondition("not all brokers are in service");
    const std::vector<std::string> topics = topics_out_of_sync(metadata);
    if (!topics.empty())
        return base::precondition("not all replicas of " + topics.front() + " are in sync");
    const auto quorum = client.retry([&] { return describe_quorum(client); });
    if (absl::IsFailedPrecondition(quorum.status())) return 0;
    RETURN_IF_ERROR(quorum.status());
    const std::vector<int32_t> silent = unheard(*quorum);
    if (!silent.empty())
        return base::precondition("the active controller does not hear controller " +
                                  joined(silent));
    return quorum->voters.size();
}

base::Result<bool> ForeignCluster::is_settled(bool in_sync) {
    constexpr std::chrono::milliseconds between_looks{500};
    if (!in_sync) unsettled_.clear();
    if (!in_sync || Clock::now() < next_look_) return false;
    const auto voters = voters_if_whole();
    next_look_ = Clock::now() + between_looks;
    unsettled_ = voters.ok() ? "" : base::message(voters.status());
    if (voters.ok() && *voters < voters_) unsettled_ = "a controller is missing";
    return unsettled_.empty();
}

std::string ForeignCluster::text() const {
    return counted(std::ssize(brokers_), "broker") + " at " + way_.clients.bootstrap +
           (way_.platform ? ", run by " + way_.platform->text() : "");
}

/// Returns an empty command if the operator must perform the action.
base::Result<std::string> ForeignCluster::command_for(Deed deed) const {
    const auto found = way_.commands.find(name_of(deed));
    if (found != way_.commands.end()) {
        RETURN_IF_ERROR(can_fill_in(found->second, deed, way_.platform.has_value()));
        return found->second;
    }
    if (way_.platform) return way_.platform->command(deed);
    return std::string();
}

bool ForeignCluster::is_sure(Deed deed) const {
    return way_.platform && way_.platform->replaces_ended() &&
           !way_.commands.contains(name_of(deed));
}

base::Status ForeignCluster::can(Deed deed) const {
    if (deed >= Deed::damage_log)
        return base::precondition(std::string(name_of(deed)) +
                                  " is possible only with brokers that the lab starts");
    ASSIGN_OR_RETURN(const std::string how, command_for(deed));
    if (!how.empty() || serves_after(deed)) return base::ok();
    if (deed == Deed::cut || deed == Deed::join) return base::ok();
    return not_possible(deed, "nobody could see it");
}

std::vector<Watch::Broker> ForeignCluster::meant_by(const Act& act) const {
    std::vector<Watch::Broker> out;
    std::ranges::copy_if(brokers_, std::back_inserter(out), [&](const Watch::Broker& one) {
        return std::ranges::find(act.brokers, one.node_id) != act.brokers.end();
    });
    return out;
}

base::Status ForeignCluster::carry_out(const Act& act) {
    RETURN_IF_ERROR(can(act.deed));
    ASSIGN_OR_RETURN(const std::string how, command_for(act.deed));
    if (how.empty()) return ask_people(act);
    std::vector<Watch::Broker> meant = meant_by(act);
    base::Status status;  // the first failure; the remaining brokers are still processed
    std::erase_if(meant, [&](const Watch::Broker& broker) {
        const base::Status done = command(how, act, broker);
        status.Update(done);
        return !done.ok();
    });
    // A supervisor may restart a broker before the lab sees it down, except after a stop. Waiting
    // comes last, as one of several starting brokers may need the others before it responds.
    const bool starts = serves_after(act.deed) == true;
    const bool stops = act.deed == Deed::stop && !is_sure(act.deed);
    if (starts || stops)
        for (const Watch::Broker& broker : meant)
            RETURN_IF_ERROR(wait_until(starts, broker, patience(stops)));
    return status;
}

/// Prompts for the brokers that still need the action. kFailedPrecondition: it remains undone.
base::Status ForeignCluster::ask_people(const Act& act) {
    std::vector<Watch::Broker> left = meant_by(act);
    const std::optional<bool> serves = serves_after(act.deed);
    const auto are_all_so = [&] {
        if (serves)
            std::erase_if(left, [&](const Watch::Broker& one) { return is_so(*serves, one); });
        return left.empty();
    };
    if (are_all_so()) return base::ok();
    // Without an observable effect, the lab could never detect completion.
    if (in_a_hurry_ || (!serves && !act.is_seen)) return base::precondition("it is left to people");
    Act rest = act;
    rest.brokers.clear();
    Addresses addresses;
    for (const Watch::Broker& one : left) rest.brokers.push_back(one.node_id);
    for (const Watch::Broker& one : brokers_) addresses[one.node_id] = address(one);
    const std::string what = text_of(rest, addresses);
    if (what == given_up_) return base::precondition("it is left to people");
    Errand errand{.what = what,
                  .is_done = [&] { return are_all_so() || (act.is_seen && act.is_seen()); }};
    errand.shows_late = !serves;
    const base::Status done = ask_for(std::move(errand), way_.talk);
    if (absl::IsFailedPrecondition(done)) given_up_ = what;
    return done;
}

/// How long a broker may take to start or stop serving.
std::chrono::seconds ForeignCluster::patience(bool stops) const {
    constexpr std::chrono::seconds of_somebody_who_leaves{60};
    return in_a_hurry_ ? of_somebody_who_leaves : stops ? command_patience : restart_patience;
}

/// A command for a link runs once for each peer.
base::Status ForeignCluster::command(const std::string& text, const Act& act,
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
                   {"{ms}", std::to_string(static_cast<int64_t>(act.seconds * 1000))}}));
    };
    if (act.others.empty()) return run("", "", "");
    for (const Watch::Broker& other : brokers_)
        if (other.node_id != broker.node_id &&
            std::ranges::find(act.others, other.node_id) != act.others.end())
            RETURN_IF_ERROR(run(std::to_string(other.node_id), names_[other.node_id], other.host));
    return base::ok();
}

/// Redirects standard output to the file `output`, if given. A signal to the lab does not interrupt
/// the command. kFailedPrecondition, with its output: it failed or timed out.
base::Status ForeignCluster::shell(const std::string& line, const std::string& output) {
    local::Launch how{.arguments = {"/bin/sh", "-c", line}, .log_path = way_.log_path};
    how.dies_with_parent = true;
    if (!output.empty()) {
        how.arguments.back() += " >\"$OUTPUT\"";
        how.environment = {"OUTPUT=" + output};
    }
    std::error_code none_yet;
    const auto before = std::filesystem::file_size(way_.log_path, none_yet);
    ASSIGN_OR_RETURN(const local::Process process, local::launch(how));
    if (!local::wait_until_gone(process, Clock::now() + command_patience)) {
        ::kill(-process.pid, SIGTERM);  // its process group includes the programs that it started
        return base::precondition("`" + line + "` takes longer than " +
                                  std::to_string(command_patience.count()) +
                                  " min\nNobody can answer its questions: ssh asks none with -o "
                                  "BatchMode=yes.");
    }
    const std::optional<int> code = local::exit_code_of_child(process);
    if (code == 0) return base::ok();
    const std::string text = base::read_file(way_.log_path).value_or("");
    return base::precondition("`" + line + "` ended with " +
                              (code ? "exit code " + std::to_string(*code) : "a signal") + "\n" +
                              text.substr(std::min(text.size(), none_yet ? 0 : before)));
}

base::Status ForeignCluster::wait_until(bool serves, const Watch::Broker& broker,
                                        std::chrono::seconds patience) {
    const auto until = Clock::now() + patience;
    while (!is_so(serves, broker)) {
        if (way_.talk.interrupted()) return absl::CancelledError("interrupted");
        if (Clock::now() > until)
            return base::precondition("broker " + std::to_string(broker.node_id) + " at " +
                                      address(broker) + (serves ? " does not answer" : " goes on") +
                                      " after " + std::to_string(patience.count()) + " s");
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return base::ok();
}

/// Whether the broker serves, or is unreachable. A broker that rejects the lab is neither.
bool ForeignCluster::is_so(bool serves, const Watch::Broker& broker) const {
    const base::Status reached = reach(broker);
    return serves ? reached.ok()
                  : absl::IsUnavailable(reached) || absl::IsDeadlineExceeded(reached);
}

base::Status ForeignCluster::reach(const Watch::Broker& broker) const {
    const Endpoint endpoint{broker.host, static_cast<uint16_t>(broker.port)};
    return Connection::open(endpoint, access_, Clock::now() + std::chrono::seconds(2)).status();
}

}  // namespace cli::trial

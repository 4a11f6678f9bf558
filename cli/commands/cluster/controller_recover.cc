// `controller recover` and `controller rejoin`, which work on the directories of a stopped node.
#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "broker/membership/stopped_node.h"
#include "cli/commands/common/options.h"
#include "cli/node/configuration.h"
#include "cli/node/logging.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/features.h"

namespace cli {
namespace {

const char* peer_state_name(broker::RecoveryPlan::PeerState state) {
    constexpr std::array names{"unknown", "empty", "covered", "ahead"};
    return names.at(static_cast<size_t>(state));
}

std::string log_end_text(const raft::Position& at) {
    return absl::StrCat("entry ", at.index, " of epoch ", at.term);
}

Json log_end_json(const raft::Position& at) { return {{"entry", at.index}, {"epoch", at.term}}; }

std::vector<std::string> recovery_warnings(const broker::Survivor& survivor,
                                           const broker::RecoveryPlan& plan) {
    constexpr size_t max_names = 10;
    std::vector<std::string> out{"changes after " + log_end_text(survivor.end.position) +
                                 " are lost, if there were any: topics, options, users, ACLs, and "
                                 "records that were acknowledged without the surviving replicas"};
    for (const auto& peer : plan.peers)
        if (peer.state == broker::RecoveryPlan::PeerState::unknown)
            out.push_back(absl::StrCat("node ", peer.id,
                                       " may have newer metadata, or still serve clients. Start it "
                                       "if it has its disk, or make sure that it is down (",
                                       peer.why_unknown, ")"));
    if (!plan.out_of_sync.empty())
        out.push_back("the newest records may be lost, as no surviving replica was in sync: " +
                      abridged(plan.out_of_sync, max_names));
    if (!plan.without_replica.empty())
        out.push_back("all records may be lost, as no replica is known to have survived: " +
                      abridged(plan.without_replica, max_names));
    std::vector<std::string> deleted;
    for (const auto& [id, kept] : survivor.image->deleted_topics())
        deleted.push_back(absl::StrCat(kept->topic->name, " (", id.to_string(), ")"));
    if (!deleted.empty())
        out.push_back(
            "deleted topics can no longer be undeleted. Their directories stay until you "
            "remove them: " +
            abridged(deleted, max_names));
    if (!metadata::log_reports_served(*survivor.image))
        out.push_back(absl::StrCat("the recovery raises metadata.version to ",
                                   metadata::kLevelWithLogReports));
    return out;
}

void print_recovery_plan(const broker::Survivor& survivor, const broker::RecoveryPlan& plan) {
    Table table({"NODE", "ROLE", "METADATA", "LOG END"});
    const auto role = [](bool voter) { return voter ? "voter" : "observer"; };
    table.add({std::to_string(survivor.self.id),
               role(survivor.end.configuration.has_voter(survivor.self)), "this node",
               log_end_text(survivor.end.position)});
    for (const auto& peer : plan.peers)
        table.add({std::to_string(peer.id), role(peer.voter), peer_state_name(peer.state),
                   peer.last && peer.last->index > 0 ? log_end_text(*peer.last) : "-"});
    table.print();
    std::printf(
        "%zu of %zu partitions have a surviving replica that was last known to be in sync\n",
        plan.in_sync, survivor.image->partition_count());
    for (const auto& warning : recovery_warnings(survivor, plan)) print_warning(warning);
}

Json recovery_json(const broker::Survivor& survivor, const broker::RecoveryPlan& plan,
                   bool recovered) {
    auto peers = Json::array();
    for (const auto& peer : plan.peers)
        peers.push_back({{"node", peer.id},
                         {"voter", peer.voter},
                         {"metadata", peer_state_name(peer.state)},
                         {"log_end", peer.last ? log_end_json(*peer.last) : Json()}});
    return {{"cluster", survivor.image->cluster_id()},
            {"node", survivor.self.id},
            {"log_end", log_end_json(survivor.end.position)},
            {"peers", peers},
            {"partitions_in_sync", plan.in_sync},
            {"partitions_out_of_sync", plan.out_of_sync},
            {"partitions_without_replica", plan.without_replica},
            {"warnings", recovery_warnings(survivor, plan)},
            {"refusal", plan.refusal.ok() ? Json() : Json(base::message(plan.refusal))},
            {"recovered", recovered}};
}

struct StoppedNodeCommand {
    Common common;
    Configuration configuration;
    bool dry_run = false;
    bool yes = false;

    base::Result<std::unique_ptr<broker::StoppedNode>> open() const {
        log_to_stderr("warning");
        ASSIGN_OR_RETURN(const auto properties, configuration.read());
        return broker::StoppedNode::open(broker::settings_from(properties));
    }
    base::Status confirmed(const std::string& prompt) const {
        return yes || !is_interactive() ? base::ok() : confirm(prompt);
    }
};

struct ControllerRecover : StoppedNodeCommand {
    base::Status run() const {
        ASSIGN_OR_RETURN(const auto node, open());
        ASSIGN_OR_RETURN(const auto plan, node->plan());
        const broker::Survivor& survivor = node->survivor();
        if (common.format == Format::table) print_recovery_plan(survivor, plan);
        const bool recovers = plan.refusal.ok() && !dry_run;
        if (recovers) {
            RETURN_IF_ERROR(confirmed("Make this node the only voter?"));
            RETURN_IF_ERROR(node->recover(plan));
        }
        if (common.format == Format::json) print_json(recovery_json(survivor, plan, recovers));
        else if (recovers)
            std::printf(
                "node %d is now the only voter. Start it, and then the other nodes. Don't run this "
                "command on them.\n",
                survivor.self.id);
        else if (plan.refusal.ok())
            std::printf("would make node %d the only voter\n", survivor.self.id);
        return plan.refusal;
    }
};

struct ControllerRejoin : StoppedNodeCommand {
    base::Status run() const {
        ASSIGN_OR_RETURN(const auto node, open());
        const broker::Survivor& survivor = node->survivor();
        if (!survivor.recovery.superseded())
            return base::precondition(
                "this node knows of no recovery that it has missed\nStart it: it rejoins by "
                "itself, or says why it can't.");
        const raft::Recovery& recovery = survivor.recovery.latest;
        if (!dry_run) {
            RETURN_IF_ERROR(confirmed("Discard the metadata of this node?"));
            RETURN_IF_ERROR(node->allow_rejoin());
        }
        if (common.format == Format::json)
            print_json({{"node", survivor.self.id},
                        {"log_end", log_end_json(survivor.end.position)},
                        {"recovered_from", recovery.founder.id},
                        {"recovered_at", log_end_json(recovery.base)},
                        {"rejoins", !dry_run}});
        else
            std::printf(
                "at its next start, node %d %s replace its metadata (up to %s) with that recovered "
                "from node %d (at %s)\n",
                survivor.self.id, dry_run ? "would" : "will",
                log_end_text(survivor.end.position).c_str(), recovery.founder.id,
                log_end_text(recovery.base).c_str());
        return base::ok();
    }
};

template <class Options>
void add_stopped_node_command(CLI::App& parent, Chosen& chosen, const std::string& name,
                              const std::string& text) {
    auto [command, options] = add_command<Options>(parent, chosen, name, text);
    add_configuration_options(*command, options->configuration);
    add_format_option(*command, options->common);
    command->add_flag("--dry-run", options->dry_run, "Show the plan, and change nothing");
    command->add_flag("-y,--yes", options->yes, "Don't ask for confirmation on a terminal");
}

}  // namespace

void add_controller_recover(CLI::App& controller, Chosen& chosen) {
    add_stopped_node_command<ControllerRecover>(
        controller, chosen, "recover",
        "Make a stopped node the only voter, after a majority is lost");
    add_stopped_node_command<ControllerRejoin>(
        controller, chosen, "rejoin",
        "Let a stopped node discard metadata that the recovered quorum lacks");
}

}  // namespace cli

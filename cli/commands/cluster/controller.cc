#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/look.h"
#include "cli/cluster/voters.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

struct ControllerStatus {
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(const Quorum quorum, look(common, describe_quorum));
        const auto rows = rows_of(quorum);
        if (common.format == Format::json) {
            print_json({{"leader", quorum.leader_id},
                        {"epoch", quorum.leader_epoch},
                        {"high_watermark", quorum.high_watermark},
                        {"members", cli::json_of(rows)}});
            return base::ok();
        }
        std::printf("leader %s  epoch %d  committed up to %lld\n",
                    quorum.leader_id < 0 ? "-" : std::to_string(quorum.leader_id).c_str(),
                    quorum.leader_epoch, static_cast<long long>(quorum.high_watermark));
        cli::table_of(rows).print();
        return base::ok();
    }
};

/// `controller add` and `controller remove`.
struct Membership {
    Common common;
    bool adds = false;
    int32_t id = 0;

    base::Status run() const {
        RETURN_IF_ERROR(look(common, [&](KafkaClient& client) -> base::Status {
            ASSIGN_OR_RETURN(const Quorum quorum, describe_quorum(client));
            return adds ? add_voter(client, quorum, id) : remove_voter(client, quorum, id);
        }));
        const char* done = adds ? "added" : "removed";
        if (common.format == Format::json) print_json({{done, id}});
        else std::printf("%s controller %d\n", done, id);
        return base::ok();
    }
};

/// Adds before it removes, so the quorum never has fewer voters than at the start.
struct ControllerReplace {
    Common common;
    int32_t old_id = 0;
    std::optional<int32_t> new_id;

    base::Status run() const {
        if (new_id == old_id)
            return base::invalid(
                "a controller can't replace itself\nIf it lost its disk, start it with an empty "
                "one: it votes again once it has caught up.");
        ASSIGN_OR_RETURN(const Quorum quorum, look(common, describe_quorum));
        RETURN_IF_ERROR(require_voter(quorum, old_id));
        if (new_id) RETURN_IF_ERROR(set_voter(*new_id, true));
        ASSIGN_OR_RETURN(const int32_t added,
                         new_id ? base::Result<int32_t>(*new_id) : promote_any(quorum));
        if (const auto removed = set_voter(old_id, false); !removed.ok())
            return {removed.code(), base::message(removed) + "\nNode " + std::to_string(added) +
                                        " votes already. To finish: moldau controller remove " +
                                        std::to_string(old_id)};
        if (common.format == Format::json) print_json({{"added", added}, {"removed", old_id}});
        else std::printf("added controller %d\nremoved controller %d\n", added, old_id);
        return base::ok();
    }

    /// Idempotent, because an attempt whose response was lost may have succeeded.
    base::Status set_voter(int32_t id, bool votes) const {
        return look(common, [&](KafkaClient& client) -> base::Status {
            ASSIGN_OR_RETURN(const Quorum quorum, describe_quorum(client));
            if (is_voter(quorum, id) == votes) return base::ok();
            return votes ? add_voter(client, quorum, id) : remove_voter(client, quorum, id);
        });
    }

    /// Only the active controller knows the observers' roles, so each is proposed in turn.
    base::Result<int32_t> promote_any(const Quorum& quorum) const {
        for (const int32_t id : responsive_observers(quorum)) {
            const base::Status added = set_voter(id, true);
            if (added.ok()) return id;
            if (!absl::IsNotFound(added)) return added;
        }
        return base::precondition(
            "no running node with the controller role can replace controller " +
            std::to_string(old_id) +
            "\nStart one with process.roles=broker,controller, and with itself added to its "
            "controller.quorum.voters (or: moldau local add --controller). Then try again.");
    }
};

void add_membership(CLI::App& controller, Chosen& chosen, const std::string& name,
                    const std::string& text) {
    auto [command, options] = add_client_command<Membership>(controller, chosen, name, text);
    options->adds = name == "add";
    command->add_option("ID", options->id, "The node")->required()->check(at_least(0));
}

}  // namespace

void add_controller(CLI::App& app, Chosen& chosen) {
    CLI::App* controller =
        add_command_group(app, "controller", "Show and change the quorum of controllers");
    add_client_command<ControllerStatus>(*controller, chosen, "status",
                                         "Show the active controller, and the lag of the others");
    add_membership(*controller, chosen, "add",
                   "Add a node to the controllers; it must follow them already");
    add_membership(*controller, chosen, "remove", "Remove a node from the controllers");
    auto [replace, options] = add_client_command<ControllerReplace>(
        *controller, chosen, "replace", "Make another node a controller in place of a lost one");
    replace->add_option("OLD", options->old_id, "The controller to remove")
        ->required()
        ->check(at_least(0));
    replace
        ->add_option("NEW", options->new_id,
                     "The node to add (default: the first that has the controller role)")
        ->check(at_least(0));
    add_controller_transfer(*controller, chosen);
    add_controller_recover(*controller, chosen);
}

}  // namespace cli

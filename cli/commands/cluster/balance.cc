#include <unistd.h>

#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/balance_view.h"
#include "cli/cluster/balance_wait.h"
#include "cli/commands/common/options.h"
#include "cli/terminal/command.h"

namespace cli {
namespace {

struct BalanceStatusCommand {
    Common common;
    bool wait = false;
    WaitLimit limit;

    base::Status run() const {
        const auto end = limit.end(common);
        ASSIGN_OR_RETURN(auto status,
                         look(common, [](KafkaClient& client) { return balance_status(client); }));
        if (wait) {
            ASSIGN_OR_RETURN(status, wait_until_balanced(common, end));
        }
        if (common.format == Format::json) print_json(balance_json(status));
        else std::fputs(balance_status_text(status, has_colour(STDOUT_FILENO)).c_str(), stdout);
        return base::ok();
    }
};

struct BalancePlanCommand {
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto status, look(common, [](KafkaClient& client) {
                             return balance_status(client, kafka::BalanceQuery::plan);
                         }));
        if (common.format == Format::json) print_json(balance_json(status));
        else std::fputs(balance_plan_text(status, has_colour(STDOUT_FILENO)).c_str(), stdout);
        return base::ok();
    }
};

/// `balance pause` and `balance resume`.
struct BalanceSwitch {
    Common common;
    bool enable = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto status,
                         look(common, [&](KafkaClient& client) { return apply(client); }));
        if (common.format == Format::json) {
            print_json({{"enabled", enable}, {"moves_in_progress", status.moves.size()}});
            return base::ok();
        }
        std::printf("the balancer is %s\n", enable ? "on" : "off: it begins no new move");
        if (!enable && !status.moves.empty())
            std::printf("%s in progress will finish\n",
                        counted(std::ssize(status.moves), "move").c_str());
        return base::ok();
    }

    /// Returns the status from before the change.
    base::Result<BalanceStatus> apply(KafkaClient& client) const {
        ASSIGN_OR_RETURN(auto status, balance_status(client));
        RETURN_IF_ERROR(enable_balancer(client, enable));
        return status;
    }
};

}  // namespace

void add_balance(CLI::App& app, Chosen& chosen) {
    CLI::App* balance =
        add_command_group(app, "balance", "Show and pause the automatic moves of replicas");
    auto [status, options] = add_client_command<BalanceStatusCommand>(
        *balance, chosen, "status", "Show the load by broker, moves in progress, and stalls");
    status->add_flag("--wait", options->wait,
                     "Until the cluster is balanced; exit code 1 if the balancer is off or stalls");
    options->limit.attach(*status);
    add_client_command<BalancePlanCommand>(*balance, chosen, "plan",
                                           "Show the moves that would follow, also while paused");
    add_client_command<BalanceSwitch>(*balance, chosen, "pause",
                                      "Begin no new moves, not even repairs");
    add_client_command<BalanceSwitch>(*balance, chosen, "resume", "Turn the balancer on")
        .second->enable = true;
}

}  // namespace cli

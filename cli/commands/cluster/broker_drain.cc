#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/brokers.h"
#include "cli/cluster/look.h"
#include "cli/cluster/restart.h"
#include "cli/commands/common/options.h"
#include "cli/node/configuration.h"
#include "cli/node/own_node.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

/// The broker that a command is about: one that is named, or this machine's own.
struct Subject {
    Common common;
    std::optional<int32_t> id;
    bool self = false;
    Configuration configuration;

    void add_options(CLI::App& command) {
        add_common_options(command, common);
        command.add_option("ID", id, "The broker")->check(at_least(0));
        CLI::Option* own =
            command.add_flag("--self", self,
                             "The broker that --config and the environment describe, asked where "
                             "it listens on this machine");
        add_configuration_options(command, configuration);
        for (const char* option : {"--config", "--set"}) command.get_option(option)->needs(own);
    }

    struct Found {
        Common common;  // leads to it, or to its cluster
        int32_t id = 0;
        bool broker = true;
    };
    base::Result<Found> find() const {
        if (self == id.has_value())
            return base::invalid(
                "which broker?\nName its ID, or say --self for the one of this machine.");
        if (!self) return Found{common, *id};
        ASSIGN_OR_RETURN(const auto properties, configuration.read());
        ASSIGN_OR_RETURN(const OwnNode node, own_node(properties));
        Found out{common, node.id, node.broker};
        if (node.broker) out.common.bootstrap = node.address.text();
        return out;
    }
};

/// A hook that is the same on all nodes runs on mere controllers too.
base::Status no_broker(const Subject::Found& node) {
    if (node.common.format == Format::json) print_json({{"broker", nullptr}});
    else std::printf("node %d is no broker: no partition depends on it\n", node.id);
    return base::ok();
}

std::string what_helps(const RestartCheck& check) {
    if (check.in_vain())
        return "\nAll their replicas are in sync, so waiting does not help: they need more "
               "replicas, "
               "or a lower min.insync.replicas.";
    return "\nTo wait until others are in sync: moldau broker drain " +
           std::to_string(check.broker) + " --wait";
}

struct Drain {
    Subject subject;
    bool wait = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto found, subject.find());
        if (!found.broker) return no_broker(found);
        const Common& common = found.common;
        const Deadline end = common.deadline();
        RETURN_IF_ERROR(look(
            common, [&](KafkaClient& client) { return drain_broker(client, found.id, true); }));
        std::optional<RestartCheck> check;  // the last one
        auto waited = look_until_done(common, end, [&](KafkaClient& client) -> base::Result<Left> {
            ASSIGN_OR_RETURN(check, restart_check(client, found.id));
            if (!wait || check->in_vain()) return Left{};
            if (check->can_restart()) {
                // Only the controller knows which other brokers are about to stop.
                check->refusal =
                    "the controller has not approved the stop";  // if the request fails
                ASSIGN_OR_RETURN(check->refusal, request_stop(client, found.id));
                return check->refusal ? Left{check->headline()} : Left{};
            }
            return Left{counted(static_cast<int64_t>(check->blocked_by.size()), "partition") +
                        " can't do without broker " + std::to_string(found.id) + ": " +
                        check->blocked_by.front().text()};
        });
        if (!check || (!waited.ok() && !absl::IsDeadlineExceeded(waited))) return waited;
        tell(common, *check);
        if (!wait || check->can_restart()) return waited;
        if (waited.ok())
            return with_exit_code(Exit::unmet,
                                  base::precondition(check->why_not() + what_helps(*check)));
        return absl::DeadlineExceededError(check->why_not() +
                                           "\nIt stays drained until it starts again. To end that: "
                                           "moldau broker undrain " +
                                           std::to_string(found.id));
    }

    static void tell(const Common& common, const RestartCheck& check) {
        if (common.format == Format::json) return print_json(check.json());
        const std::string leads = check.leaders == 0
                                      ? "nothing"
                                      : counted(static_cast<int64_t>(check.leaders), "partition") +
                                            " that no other replica in sync can lead";
        std::printf("broker %d is drained, and leads %s\n", check.broker, leads.c_str());
    }
};

struct Undrain {
    Subject subject;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto found, subject.find());
        if (!found.broker) return no_broker(found);
        RETURN_IF_ERROR(look(found.common, [&](KafkaClient& client) {
            return drain_broker(client, found.id, false);
        }));
        if (found.common.format == Format::json)
            print_json({{"broker", found.id}, {"drained", false}});
        else std::printf("broker %d may lead again\n", found.id);
        return base::ok();
    }
};

struct CanRestart {
    Subject subject;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto found, subject.find());
        if (!found.broker) return no_broker(found);
        ASSIGN_OR_RETURN(const auto check,
                         look(found.common, [&](KafkaClient& client) -> base::Result<RestartCheck> {
                             RETURN_IF_ERROR(registered_broker(client, found.id).status());
                             return restart_check(client, found.id);
                         }));
        if (found.common.format == Format::json) print_json(check.json());
        else print(check);
        if (check.can_restart()) return base::ok();
        return with_exit_code(Exit::unmet,
                              base::precondition(check.headline() + what_helps(check)));
    }

    static void print(const RestartCheck& check) {
        if (check.can_restart()) std::printf("YES\n");
        const char* before = "NO: ";
        for (const auto& block : check.blocked_by) {
            std::printf("%s%s\n", before, block.text().c_str());
            before = "    ";
        }
        if (check.unreplicated > 0)
            std::printf("%s on no other broker, and out of reach while this one is stopped\n",
                        (counted(static_cast<int64_t>(check.unreplicated), "partition") +
                         (check.unreplicated == 1 ? " is" : " are"))
                            .c_str());
    }
};

}  // namespace

void add_broker_drain(CLI::App& broker, Chosen& chosen) {
    auto [drain, drain_options] = add_command<Drain>(
        broker, chosen, "drain", "Move a broker's leaderships to others, before it is stopped");
    drain_options->subject.common.timeout_seconds = 55;
    drain_options->subject.add_options(*drain);
    drain->add_flag(
        "--wait", drain_options->wait,
        "Until enough replicas are in sync without it, and the controller approves the stop");
    auto [undrain, undrain_options] =
        add_command<Undrain>(broker, chosen, "undrain", "Let a broker lead again");
    undrain_options->subject.add_options(*undrain);
    auto [can_restart, can_restart_options] = add_command<CanRestart>(
        broker, chosen, "can-restart",
        "Whether enough replicas are in sync everywhere without a broker; exit code 3 if not");
    can_restart_options->subject.add_options(*can_restart);
}

}  // namespace cli

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/balance.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/look.h"
#include "cli/cluster/overview.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

using Partition = kafka::MetadataResponse::MetadataResponsePartition;

/// How many partitions there are, and of how many that is so.
template <class Condition>
std::pair<int64_t, int64_t> count(const kafka::MetadataResponse& metadata, Condition condition) {
    int64_t all = 0, found = 0;
    for (const auto& topic : metadata.topics)
        for (const Partition& p : topic.partitions) {
            ++all;
            if (condition(p)) ++found;
        }
    return {all, found};
}

int percent_without(int64_t missing, int64_t all) {
    return all == 0 ? 100 : static_cast<int>(100 * (all - missing) / all);
}

base::Status tell(const Common& common, const char* what, const char* text) {
    if (common.format == Format::json) print_json({{"waited_for", what}});
    else std::printf("%s\n", text);
    return base::ok();
}

struct WaitIsr {
    Common common;

    base::Status run() const {
        RETURN_IF_ERROR(look_until_done(common, common.deadline(), missing));
        return tell(common, "isr", "all replicas are in sync");
    }

    static base::Result<Left> missing(KafkaClient& client) {
        ASSIGN_OR_RETURN(const auto metadata, complete_metadata(client));
        const auto [all, behind] = count(metadata, [](const Partition& p) {
            return p.leader_id < 0 || p.isr_nodes.size() < p.replica_nodes.size();
        });
        if (behind == 0) return Left{};
        return Left{counted(behind, "partition") + " of " + std::to_string(all) +
                        (behind == 1 ? " has" : " have") + " replicas that are not in sync",
                    percent_without(behind, all)};
    }
};

struct WaitReady {
    Common common;
    int32_t brokers = 1;

    base::Status run() const {
        RETURN_IF_ERROR(look_until_done(common, common.deadline(),
                                        [&](KafkaClient& client) { return missing(client); }));
        return tell(common, "ready",
                    "all brokers are in service, and every partition has a leader");
    }

    base::Result<Left> missing(KafkaClient& client) const {
        ASSIGN_OR_RETURN(auto cluster, describe_cluster(client));
        if (std::ranges::any_of(cluster.brokers, [](const auto& b) { return b.is_fenced; })) {
            const BalanceStatus balance = balance_status_or_empty(client);
            std::erase_if(cluster.brokers, [&](const auto& b) {
                return b.is_fenced && balance_state_of(balance, b.broker_id) == "left";
            });
        }
        const auto active =
            std::ranges::count_if(cluster.brokers, [](const auto& b) { return !b.is_fenced; });
        const auto wanted = std::max<int64_t>(brokers, std::ssize(cluster.brokers));
        if (active < wanted)
            return Left{std::to_string(active) + " of " + counted(wanted, "broker") +
                            (active == 1 ? " is" : " are") + " in service",
                        percent_without(wanted - active, wanted)};
        ASSIGN_OR_RETURN(const auto overview, cluster_overview(client, false));
        const auto [all, leaderless] =
            count(overview.metadata, [](const Partition& p) { return p.leader_id < 0; });
        if (leaderless == 0) return Left{};
        return Left{counted(leaderless, "partition") + " of " + std::to_string(all) +
                        (leaderless == 1 ? " has" : " have") + " no leader",
                    percent_without(leaderless, all)};
    }
};

}  // namespace

void add_wait(CLI::App& app, Chosen& chosen) {
    CLI::App* wait = add_command_group(app, "wait", "Wait until the cluster is healthy");
    const auto add = [](CLI::App& command, Common& common) {
        common.timeout_seconds = 60;
        add_common_options(command, common);
    };
    auto [isr, isr_options] =
        add_command<WaitIsr>(*wait, chosen, "isr", "Until every replica is in sync");
    add(*isr, isr_options->common);
    auto [ready, ready_options] =
        add_command<WaitReady>(*wait, chosen, "ready",
                               "Until every broker is in service and every partition has a leader");
    add(*ready, ready_options->common);
    ready
        ->add_option("--brokers", ready_options->brokers,
                     "Least number of brokers, for a cluster whose brokers still register")
        ->check(at_least(1))
        ->capture_default_str();
}

}  // namespace cli

#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/balance.h"
#include "cli/cluster/brokers.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/log_dirs.h"
#include "cli/cluster/overview.h"
#include "cli/cluster/quorum.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/base/contains.h"

namespace cli {
namespace {

using Broker = kafka::DescribeClusterResponse::DescribeClusterBroker;

/// The active controller, or -1 if the quorum tells of none: what a list of brokers calls the
/// controller may be any of them.
int32_t active_controller(KafkaClient& client) {
    const auto quorum = describe_quorum(client);
    return quorum.ok() ? quorum->leader_id : -1;
}

/// "active", "fenced, left"
std::string broker_state_text(const Json& row) {
    const std::string state = row["state"];
    const std::string balance =
        row["balance_state"].is_null() ? "" : row["balance_state"].get<std::string>();
    return is_closed_state(balance) ? state + ", " + balance : state;
}

Json json_of(const Broker& broker, int32_t controller, const BalanceStatus& balance) {
    const std::string balance_state = balance_state_of(balance, broker.broker_id);
    const Endpoint at{broker.host, static_cast<uint16_t>(broker.port)};
    return {{"broker", broker.broker_id},
            {"address", at.text()},
            {"rack", broker.rack ? Json(*broker.rack) : Json()},
            {"state", broker.is_fenced ? "fenced" : "active"},
            {"balance_state", balance_state.empty() ? Json() : Json(balance_state)},
            {"controller", broker.broker_id == controller}};
}

struct BrokerList {
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto cluster,
                         client.retry([&] { return describe_cluster(client); }));
        const int32_t controller = active_controller(client);
        const auto balance = controller < 0 ? BalanceStatus{} : balance_status_or_empty(client);
        Table table({"BROKER", "ADDRESS", "RACK", "STATE", "CONTROLLER"});
        auto json = Json::array();
        for (const auto& b : cluster.brokers) {
            Json row = json_of(b, controller, balance);
            table.add({std::to_string(b.broker_id), row["address"], b.rack.value_or("-"),
                       broker_state_text(row), b.broker_id == controller ? "yes" : "-"});
            json.push_back(std::move(row));
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

/// What a broker holds, of all that the cluster has.
struct Share {
    size_t leaders = 0;
    size_t replicas = 0;
    size_t out_of_sync = 0;
};

Share share_of(int32_t broker, const kafka::MetadataResponse& metadata) {
    Share out;
    for (const auto& topic : metadata.topics)
        for (const auto& p : topic.partitions) {
            if (p.leader_id == broker) ++out.leaders;
            if (!base::contains(p.replica_nodes, broker)) continue;
            ++out.replicas;
            if (!base::contains(p.isr_nodes, broker)) ++out.out_of_sync;
        }
    return out;
}

struct BrokerDescribe {
    Common common;
    int32_t id = 0;
    bool all = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        std::optional<std::vector<Config>> configs;
        // One attempt, as the broker may be fenced while it is queried.
        ASSIGN_OR_RETURN(const Broker broker, client.retry([&]() -> base::Result<Broker> {
            ASSIGN_OR_RETURN(Broker found, registered_broker(client, id));
            if (!found.is_fenced) {  // only the broker itself knows its file
                ASSIGN_OR_RETURN(configs, this->configs(client));
            }
            return found;
        }));
        const int32_t controller = active_controller(client);
        ASSIGN_OR_RETURN(const auto metadata,
                         client.retry([&] { return partitions(client, controller); }));
        const auto balance = controller < 0 ? BalanceStatus{} : balance_status_or_empty(client);
        Json json = json_of(broker, controller, balance);
        const Share share = share_of(id, metadata);
        json["leaders"] = share.leaders;
        json["replicas"] = share.replicas;
        json["out_of_sync"] = share.out_of_sync;
        json["log_dirs"] = broker.is_fenced ? Json() : log_dirs(client);
        json["config"] = nullptr;
        if (configs) {
            json["config"] = Json::object();
            for (const Config& c : *configs)
                json["config"][c.name] = {{"value", c.value}, {"from", c.source}};
        }
        if (common.format == Format::json) print_json(json);
        else print(json, broker, configs);
        return base::ok();
    }

    static base::Result<kafka::MetadataResponse> partitions(KafkaClient& client,
                                                            int32_t controller) {
        if (controller >= 0) return complete_metadata(client);
        ASSIGN_OR_RETURN(auto visible, client.metadata(std::nullopt));
        print_note(
            "without an active controller and DESCRIBE on the cluster, only the topics that you "
            "may describe are counted");
        return visible;
    }

    base::Result<std::vector<Config>> configs(KafkaClient& client) const {
        ASSIGN_OR_RETURN(Connection * connection, client.broker(id));
        ASSIGN_OR_RETURN(auto out,
                         describe_configs(*connection, ConfigOf::broker, {std::to_string(id)},
                                          std::nullopt, client.deadline()));
        if (!all) std::erase_if(out, [](const Config& c) { return c.is_default; });
        return out;
    }

    Json log_dirs(KafkaClient& client) const {
        const auto found = describe_log_dirs(client, id);
        if (found.ok()) return *found;
        const std::string why = base::message(found.status());
        print_warning("the log directories are unknown: " + why.substr(0, why.find('\n')));
        return nullptr;
    }

    static void print(const Json& json, const Broker& broker,
                      const std::optional<std::vector<Config>>& configs) {
        std::printf("broker %d  %s  rack %s  %s%s  leaders %s  replicas %s  out of sync %s\n",
                    broker.broker_id, json["address"].get<std::string>().c_str(),
                    broker.rack.value_or("-").c_str(), broker_state_text(json).c_str(),
                    json["controller"] ? "  controller" : "", json["leaders"].dump().c_str(),
                    json["replicas"].dump().c_str(), json["out_of_sync"].dump().c_str());
        if (!json["log_dirs"].is_null()) {
            std::printf("\n");
            print_log_dirs(json["log_dirs"]);
        }
        if (!configs || configs->empty()) return;
        Table table({"CONFIG", "VALUE", "FROM"});
        for (const Config& c : *configs) table.add({c.name, c.value, c.source});
        std::printf("\n");
        table.print();
    }
};

struct BrokerUnregister {
    Common common;
    int32_t id = 0;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto metadata,
                         client.retry([&] { return complete_metadata(client); }));
        const int64_t replicas = replicas_on({id}, metadata);
        RETURN_IF_ERROR(client.retry([&] { return unregister_broker(client, id); }));
        if (common.format == Format::json)
            print_json({{"unregistered", id}, {"replicas", replicas}});
        else std::printf("unregistered broker %d\n", id);
        if (replicas > 0) warn_of_replicas(replicas, balance_status_or_empty(client));
        return base::ok();
    }

    void warn_of_replicas(int64_t replicas, const BalanceStatus& balance) const {
        const bool repairs = !balance.state.empty() && balance.state != BalanceStatus::off;
        print_warning(
            brokers_text({id}) + " still has " + counted(replicas, "replica") + ". " +
            (repairs ? "The balancer soon replaces them where another broker can take them (moldau "
                       "balance status)"
                     : "They stay out of sync until you move them (moldau partition move --from " +
                           std::to_string(id) + ")") +
            ". A partition with no other replica is offline until this broker starts again.");
    }
};

}  // namespace

void add_broker(CLI::App& app, Chosen& chosen) {
    CLI::App* broker =
        add_command_group(app, "broker", "Show, configure, drain and remove brokers");
    add_client_command<BrokerList>(*broker, chosen, "list", "List brokers and their addresses");

    auto [describe, describe_options] = add_client_command<BrokerDescribe>(
        *broker, chosen, "describe", "Show what a broker holds, and its configuration");
    describe->add_option("ID", describe_options->id, "The broker")->required()->check(at_least(0));
    describe->add_flag("--all", describe_options->all, "Also options that have their default");

    add_broker_alter(*broker, chosen);

    auto [unregister, unregister_options] = add_client_command<BrokerUnregister>(
        *broker, chosen, "unregister", "Unregister a broker that will not come back");
    unregister->add_option("ID", unregister_options->id, "The broker")
        ->required()
        ->check(at_least(0));
    add_broker_drain(*broker, chosen);
    add_broker_decommission(*broker, chosen);
}

}  // namespace cli

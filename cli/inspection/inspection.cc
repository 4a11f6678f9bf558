#include "cli/inspection/inspection.h"

#include <algorithm>
#include <array>

#include "absl/strings/numbers.h"
#include "cli/cluster/log_dirs.h"
#include "cli/cluster/look.h"
#include "cli/cluster/quotas.h"
#include "cli/partitions/cluster_status.h"
#include "common/base/contains.h"
#include "common/config/pseudo_options.h"

namespace cli {
namespace {

constexpr size_t kTopicsPerRequest = 200;
constexpr auto kCheckedTopicOptions = std::to_array<std::string_view>(
    {"cleanup.policy", "remote.storage.enable", "retention.bytes", "retention.ms",
     "unclean.leader.election.enable", "write.caching"});

base::Result<Inspection::Options> read_broker_options(KafkaClient& client, int32_t id) {
    using Names = std::optional<std::vector<std::string>>;
    const Names pseudo_options = std::vector<std::string>{
        config::kExposures, config::kVersion, config::kOpenFilesLimit, config::kMemoryLimitBytes};
    ASSIGN_OR_RETURN(Connection* const connection, client.broker(id));
    Inspection::Options out;
    for (const Names& names : {Names(), pseudo_options}) {
        ASSIGN_OR_RETURN(const auto configs,
                         describe_configs(*connection, ConfigOf::broker, {std::to_string(id)},
                                          names, client.deadline()));
        for (const Config& one : configs) out[one.name] = one;
    }
    return out;
}

base::Result<std::vector<Inspection::Broker>> inspect_brokers(const Common& common,
                                                              const Health& health) {
    ASSIGN_OR_RETURN(const auto cluster, look(common, describe_cluster));
    std::vector<Inspection::Broker> out;
    for (const auto& registered : cluster.brokers) {
        const int32_t id = registered.broker_id;
        if (base::contains(health.left, id)) continue;
        out.push_back({.id = id, .host = registered.host, .rack = registered.rack});
        Inspection::Broker& broker = out.back();
        if (registered.is_fenced || health.silent_brokers.contains(id)) {
            broker.options = base::unavailable("it does not respond, or is out of service");
            broker.log_dirs = broker.options.status();
            continue;
        }
        broker.options =
            look(common, [id](KafkaClient& client) { return read_broker_options(client, id); });
        broker.log_dirs =
            look(common, [id](KafkaClient& client) { return describe_log_dirs(client, id); });
    }
    return out;
}

void take_options(Inspection::Topic& topic, const base::Result<std::vector<Config>>& configs) {
    if (!configs.ok()) {
        topic.options = configs.status();
        return;
    }
    Inspection::Options options;
    for (const Config& one : *configs) {
        if (one.source == "topic" || std::ranges::count(kCheckedTopicOptions, one.name) > 0)
            options[one.name] = one;
        if (int64_t value = 0; topic.min_isr == 0 && one.name == "min.insync.replicas" &&
                               absl::SimpleAtoi(one.value, &value))
            topic.min_isr = value;
    }
    topic.options = std::move(options);
}

base::Status read_topic_options(KafkaClient& client, std::span<Inspection::Topic> topics) {
    std::map<std::string, Inspection::Topic*> by_name;
    std::vector<std::string> names;
    for (Inspection::Topic& topic : topics)
        by_name[names.emplace_back(topic.metadata.name.value_or(""))] = &topic;
    ASSIGN_OR_RETURN(Connection* const connection, client.any());
    ASSIGN_OR_RETURN(const auto all, describe_configs_by_owner(*connection, ConfigOf::topic, names,
                                                               std::nullopt, client.deadline()));
    for (const auto& [owner, configs] : all)
        if (by_name.contains(owner)) take_options(*by_name[owner], configs);
    return base::ok();
}

base::Result<std::vector<Inspection::Topic>> inspect_topics(KafkaClient& client,
                                                            bool has_controller) {
    ClusterOverview overview;
    if (has_controller) {
        ASSIGN_OR_RETURN(overview, cluster_overview(client));
    } else {
        ASSIGN_OR_RETURN(overview.metadata, client.metadata(std::nullopt));
        client.disconnect();  // an isolated broker closes the connection after Metadata
    }
    std::vector<Inspection::Topic> out;
    for (auto& topic : overview.metadata.topics) {
        const int64_t min_isr = overview.min_isr[topic.name.value_or("")];
        out.push_back({std::move(topic), min_isr});
    }
    for (size_t first = 0; first < out.size(); first += kTopicsPerRequest)
        RETURN_IF_ERROR(read_topic_options(
            client,
            std::span(out).subspan(first, std::min(kTopicsPerRequest, out.size() - first))));
    return out;
}

base::Result<size_t> count_quotas(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto quotas, describe_quotas(client, {}));
    return quotas.size();
}

}  // namespace

std::string value_of(const Inspection::Options& options, std::string_view name) {
    const auto found = options.find(name);
    return found == options.end() ? "" : found->second.value;
}

base::Result<Inspection> inspect(const Common& common) {
    Common brief = common;
    brief.timeout_seconds = std::min<double>(common.timeout_seconds, status_timeout_seconds);
    Inspection out;
    ASSIGN_OR_RETURN(out.health, read_health(brief));
    // A part that can't succeed is not tried, because each would use up the timeout.
    const base::Status no_broker =
        out.health.answering > 0 ? base::ok() : base::unavailable("no broker answers");
    base::Status no_controller = no_broker;
    if (!out.health.controller) no_controller.Update(base::unavailable("no controller is active"));
    const auto read = [&](auto& part, const base::Status& obstacle, auto request) {
        if (obstacle.ok()) part = look(common, request);
        else part = obstacle;
    };
    out.brokers = no_broker.ok() ? inspect_brokers(common, out.health) : no_broker;
    read(out.topics, no_broker,
         [&](KafkaClient& client) { return inspect_topics(client, no_controller.ok()); });
    read(out.quorum, no_controller, describe_quorum);
    read(out.features, no_broker, describe_features);
    read(out.balance, no_controller, balance_status_if_any);
    read(out.quotas, no_broker, count_quotas);
    return out;
}

}  // namespace cli

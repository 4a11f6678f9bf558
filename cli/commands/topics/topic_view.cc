#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/deleted_topics.h"
#include "cli/cluster/describe.h"
#include "cli/cluster/offsets.h"
#include "cli/commands/topics/topic_selection.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "cli/terminal/time_text.h"
#include "common/base/contains.h"
#include "common/config/bucket_options.h"
#include "common/kafka/messages/describe_log_dirs.h"

namespace cli {
namespace {

using Sizes =
    std::map<base::PartitionIndex, kafka::DescribeLogDirsResponse::DescribeLogDirsPartition>;

base::Result<std::vector<Config>> find_configs(KafkaClient& client, const std::string& topic,
                                               bool with_defaults) {
    ASSIGN_OR_RETURN(Connection * connection, client.any());
    ASSIGN_OR_RETURN(auto out, describe_configs(*connection, ConfigOf::topic, {topic}, std::nullopt,
                                                client.deadline()));
    if (!with_defaults) std::erase_if(out, [](const Config& c) { return c.is_default; });
    return out;
}

base::Status add_sizes(KafkaClient& client, int32_t id,
                       const std::vector<TopicPartition>& partitions, Sizes& out) {
    kafka::DescribeLogDirsRequest request;
    auto& wanted = request.topics.emplace().emplace_back();
    wanted.topic = partitions.front().first;
    for (const auto& [topic, index] : partitions) wanted.partitions.push_back(index);
    constexpr std::chrono::seconds timeout{2};
    const Deadline soon = client.deadline_within(timeout);
    ASSIGN_OR_RETURN(Connection * leader, client.broker(id, soon));
    ASSIGN_OR_RETURN(const auto response,
                     leader->call<kafka::DescribeLogDirsResponse>(request, soon));
    for (const auto& directory : response.results)
        for (const auto& found : directory.topics)
            for (const auto& p : found.partitions)
                if (!p.is_future_key) out[p.partition_index] = p;
    return base::ok();
}

/// The sizes on the leaders' disks and in the bucket, of the partitions whose leaders have just
/// responded.
base::Result<Sizes> find_sizes(KafkaClient& client, const OffsetListing& listing) {
    std::set<TopicPartition> partitions;
    for (const auto& [partition, found] : listing.resolved) partitions.insert(partition);
    Sizes out;
    const auto request_to = [&](int32_t leader, const std::vector<TopicPartition>& led) {
        return add_sizes(client, leader, led, out);
    };
    RETURN_IF_ERROR(for_each_leader(client, partitions, request_to).status());
    return out;
}

/// What no leader has reported is null.
Json partitions_json(const Topic& topic, const OffsetListing& listing, const Sizes& sizes) {
    auto out = Json::array();
    for (const auto& p : topic.partitions) {
        const auto found = listing.resolved.find({topic.name.value_or(""), p.partition_index});
        const bool known = found != listing.resolved.end();
        const auto size = sizes.find(p.partition_index);
        const bool has_size = size != sizes.end();
        out.push_back(
            {{"partition", p.partition_index},
             {"leader", p.leader_id},
             {"epoch", p.leader_epoch},
             {"isr", p.isr_nodes},
             {"replicas", p.replica_nodes},
             {"start", known ? Json(found->second.range.start) : Json()},
             {"high_watermark", known ? Json(found->second.high_watermark) : Json()},
             {"bytes", has_size ? Json(size->second.partition_size) : Json()},
             {"bucket_bytes",
              has_size && size->second.tier_bytes >= 0 ? Json(size->second.tier_bytes) : Json()},
             {"lost_offsets", has_size ? Json(size->second.lost_offsets) : Json()}});
    }
    return out;
}

std::string or_dash(const Json& number) { return number.is_null() ? "-" : number.dump(); }

std::string size_or_dash(const Json& bytes) { return bytes.is_null() ? "-" : bytes_text(bytes); }

void print_partitions(const Json& partitions, const std::vector<Config>& configs) {
    const bool is_tiered = std::ranges::any_of(configs, [](const Config& c) {
        return c.name == config::remote_storage_enable && c.value == "true";
    });
    std::vector<std::string> heads{"P",     "LEADER", "ISR", "REPLICAS",
                                   "EPOCH", "START",  "HW",  "SIZE"};
    if (is_tiered) heads.emplace_back("IN BUCKET");
    Table table(std::move(heads));
    for (const Json& p : partitions) {
        std::vector<std::string> row{
            p["partition"].dump(),        p["leader"].dump(),      joined(p["isr"]),
            joined(p["replicas"]),        p["epoch"].dump(),       or_dash(p["start"]),
            or_dash(p["high_watermark"]), size_or_dash(p["bytes"])};
        if (is_tiered) row.push_back(size_or_dash(p["bucket_bytes"]));
        table.add(std::move(row));
    }
    table.print();
    for (const Json& p : partitions)
        if (p["lost_offsets"] > 0)
            print_warning("partition " + p["partition"].dump() + " lacks the records of " +
                          p["lost_offsets"].dump() +
                          " offsets, which its restored backup had lost; the log of the leader at "
                          "that time names them");
}

void print_topic(const Topic& topic, const Json& partitions, const std::vector<Config>& configs) {
    std::printf("%s  id %s  partitions %zu  replication factor %zu%s\n",
                topic.name.value_or("").c_str(), topic.topic_id.to_string().c_str(),
                topic.partitions.size(),
                topic.partitions.empty() ? 0 : topic.partitions.front().replica_nodes.size(),
                topic.is_internal ? "  internal" : "");
    print_partitions(partitions, configs);
    if (configs.empty()) return;
    Table config_table({"CONFIG", "VALUE", "FROM"});
    for (const Config& c : configs) config_table.add({c.name, c.value, c.source});
    std::printf("\n");
    config_table.print();
}

struct TopicList {
    Common common;
    TopicSelection selection;
    bool internal = false;
    bool deleted = false;

    base::Result<std::vector<Topic>> find(KafkaClient& client) const {
        const auto wanted = selection.names.empty() ? TopicSelection{{".*"}, true} : selection;
        auto found = wanted.find(client, internal);
        if (wanted.are_patterns && absl::IsNotFound(found.status())) return std::vector<Topic>();
        return found;
    }

    base::Status list_deleted(KafkaClient& client) const {
        ASSIGN_OR_RETURN(const auto found, describe_deleted_topics(client));
        Table table({"TOPIC", "ID", "PARTITIONS", "DELETED", "KEPT UNTIL"});
        auto json = Json::array();
        for (const DeletedTopic& topic : found.topics) {
            if (!selection.names.empty() && !base::contains(selection.names, topic.name)) continue;
            table.add({topic.name, topic.topic_id.to_string(), std::to_string(topic.partitions),
                       utc_text(topic.deleted_ms), utc_text(topic.expires_ms)});
            json.push_back(deleted_topic_json(topic));
        }
        print_table_or_json(common.format, table, json);
        if (found.retention_ms == 0) print_note(std::string(keeps_no_deleted_topics));
        return base::ok();
    }

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        if (deleted) return list_deleted(client);
        ASSIGN_OR_RETURN(const auto topics, find(client));
        Table table({"TOPIC", "PARTITIONS", "REPLICATION"});
        auto json = Json::array();
        for (const Topic& topic : topics) {
            const size_t replicas =
                topic.partitions.empty() ? 0 : topic.partitions.front().replica_nodes.size();
            const std::string name = topic.name.value_or("");
            table.add({name, std::to_string(topic.partitions.size()), std::to_string(replicas)});
            json.push_back({{"topic", name},
                            {"id", topic.topic_id.to_string()},
                            {"partitions", topic.partitions.size()},
                            {"replication_factor", replicas},
                            {"internal", topic.is_internal}});
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

struct TopicDescribe {
    Common common;
    TopicSelection selection;
    bool with_defaults = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto names, selection.expand(client));
        auto all = Json::array();
        for (const std::string& name : names) {
            if (common.format == Format::table && name != names.front()) std::printf("\n");
            RETURN_IF_ERROR(describe(client, name, all));
        }
        if (common.format == Format::json) print_json(all);
        return base::ok();
    }

    base::Status describe(KafkaClient& client, const std::string& name, Json& all) const {
        ASSIGN_OR_RETURN(const auto before, find_topics(client, {name}));
        OffsetQuery query{.partitions = {}, .leader_timeout = std::chrono::seconds(1)};
        ASSIGN_OR_RETURN(query.partitions, select_partitions(before));
        ASSIGN_OR_RETURN(const auto listing, list_available_offsets(client, std::move(query)));
        ASSIGN_OR_RETURN(const Sizes sizes, find_sizes(client, listing));
        // Again, as leaders may have changed while their offsets were awaited.
        ASSIGN_OR_RETURN(const Topic topic, client.topic(name));
        ASSIGN_OR_RETURN(const auto configs,
                         client.retry([&] { return find_configs(client, name, with_defaults); }));
        const Json rows = partitions_json(topic, listing, sizes);
        if (common.format == Format::table) {
            print_topic(topic, rows, configs);
            return base::ok();
        }
        auto config_json = Json::object();
        for (const Config& c : configs)
            config_json[c.name] = {{"value", c.value}, {"from", c.source}};
        all.push_back({{"topic", name},
                       {"id", topic.topic_id.to_string()},
                       {"internal", topic.is_internal},
                       {"partitions", rows},
                       {"config", config_json}});
        return base::ok();
    }
};

}  // namespace

void add_topic_view(CLI::App& topic, Chosen& chosen) {
    auto [list, list_options] = add_client_command<TopicList>(topic, chosen, "list", "List topics");
    list_options->selection.add_options(*list)->description("Names (default: all)");
    list->add_flag("--internal", list_options->internal, "Also internal topics");
    list->add_flag("--deleted", list_options->deleted, "Only those that can be undeleted")
        ->excludes("--regex", "--internal");

    auto [describe, describe_options] = add_client_command<TopicDescribe>(
        topic, chosen, "describe", "Show a topic's partitions and configuration");
    describe_options->selection.add_options(*describe)->required();
    describe->add_flag("--all", describe_options->with_defaults,
                       "Also options that have their default");
}

}  // namespace cli

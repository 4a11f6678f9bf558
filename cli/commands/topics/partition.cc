#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/client/kafka_client.h"
#include "cli/cluster/overview.h"
#include "cli/commands/common/offset_changes.h"
#include "cli/partitions/elect.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"

namespace cli {
namespace {

struct Elect {
    Common common;
    std::string topic;
    std::vector<int32_t> partitions;
    bool unclean = false;
    bool dry_run = false;

    base::Status run() const {
        if (topic.empty() && !partitions.empty())
            return base::invalid("--partition is of a topic\nName it.");
        if (topic.empty() && unclean)
            return base::invalid("--unclean may lose records\nName the topic.");
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto which, wanted(client));
        if (dry_run) return preview(client);
        const Election how = unclean ? Election::unclean : Election::preferred;
        ASSIGN_OR_RETURN(const auto elected,
                         client.retry([&] { return elect_leaders(client, which, how); }));
        auto json = nlohmann::ordered_json::array();
        for (const ElectedPartition& one : elected) {
            json.push_back({{"topic", one.topic}, {"partition", one.partition}});
            if (common.format == Format::table)
                std::printf("elected a leader of partition %d of '%s'\n", one.partition,
                            one.topic.c_str());
        }
        if (common.format == Format::json) print_json(json);
        else if (elected.empty())
            std::puts(unclean ? "every partition has a leader already"
                              : "every partition is led by its preferred replica already");
        return base::ok();
    }

    /// The selected partitions that have no leader, and the replicas that an election would ignore.
    base::Status preview(KafkaClient& client) const {
        ASSIGN_OR_RETURN(const auto metadata,
                         client.retry([&] { return complete_metadata(client); }));
        auto json = Json::array();
        Table table({"TOPIC", "P", "CANDIDATES", "UNAVAILABLE"});
        for (const auto& t : metadata.topics)
            for (const auto& p : t.partitions) {
                const bool selected =
                    t.name == topic &&
                    (partitions.empty() || base::contains(partitions, p.partition_index));
                if (!selected || p.leader_id >= 0) continue;
                auto candidates = p.replica_nodes;
                std::erase_if(candidates,
                              [&](int32_t id) { return base::contains(p.offline_replicas, id); });
                const std::string name = t.name.value_or("");
                json.push_back({{"topic", name},
                                {"partition", p.partition_index},
                                {"candidates", candidates},
                                {"unavailable", p.offline_replicas}});
                table.add({name, std::to_string(p.partition_index), joined(candidates),
                           joined(p.offline_replicas)});
            }
        if (common.format == Format::json) print_json(json);
        else if (json.empty()) std::puts("every partition has a leader already");
        else table.print();
        return finish_dry_run({});
    }

    base::Result<ElectionScope> wanted(KafkaClient& client) const {
        if (topic.empty()) return ElectionScope{};
        ElectionScope out(std::in_place);
        auto& of_topic = out->emplace_back();
        of_topic.topic = topic;
        of_topic.partitions = partitions;
        if (!partitions.empty()) return out;
        ASSIGN_OR_RETURN(const auto answer,
                         client.retry([&] { return complete_metadata(client); }));
        for (const auto& t : answer.topics)
            if (t.name == topic)
                for (const auto& p : t.partitions) of_topic.partitions.push_back(p.partition_index);
        if (of_topic.partitions.empty())
            return base::not_found("there is no topic '" + topic +
                                   "'\nTo see all: moldau topic list");
        return out;
    }
};

}  // namespace

void add_partition(CLI::App& app, Chosen& chosen) {
    CLI::App* partition =
        add_command_group(app, "partition", "Move partitions and elect their leaders");

    add_partition_moves(*partition, chosen);
    add_partition_set_aside(*partition, chosen);
    auto [elect, elect_options] = add_client_command<Elect>(
        *partition, chosen, "elect", "Elect the preferred replicas as leaders");
    elect->add_option("TOPIC", elect_options->topic, "Name (default: every topic)");
    each_once(elect->add_option("-p,--partition", elect_options->partitions,
                                "Only this one, any number of times (default: all)"))
        ->check(at_least(0));
    elect->add_flag("--unclean", elect_options->unclean,
                    "Where a partition has no leader, elect the longest log in service: records "
                    "that it lacks are lost");
    elect
        ->add_flag("--dry-run", elect_options->dry_run,
                   "Only show those partitions, and which of their replicas are unavailable")
        ->needs("--unclean");
}

}  // namespace cli

#include <cstdio>

#include "cli/client/kafka_client.h"
#include "cli/cluster/alter_configs.h"
#include "cli/cluster/topics.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "config/topic_options.h"
#include "kafka/messages/create_partitions.h"

namespace cli {
namespace {

/// Options that are taken for the sake of Kafka's tools.
void print_idle(const std::vector<KeyValue>& pairs) {
    for (const auto& [key, value] : pairs)
        if (const auto* option = config::topic_options().find(key);
            option != nullptr && !option->no_effect.empty())
            std::fprintf(stderr, "note: %s has no effect: %s\n", key.c_str(),
                         option->no_effect.c_str());
}

struct Create {
    Common common;
    std::vector<std::string> names;
    int32_t partitions = -1;
    int16_t replication_factor = -1;
    std::vector<std::string> configs;
    bool if_not_exists = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto pairs, parse_config_pairs(configs));
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        NewTopic topic{
            .partitions = partitions, .replication_factor = replication_factor, .configs = pairs};
        for (const std::string& name : names) {
            topic.name = name;
            RETURN_IF_ERROR(
                client.retry([&] { return create_topic(client, topic, if_not_exists); }));
        }
        for (const std::string& name : names)
            RETURN_IF_ERROR(client.retry([&] { return check_topic_ready(client, name); }));
        print_done(common.format, names, "created");
        print_idle(pairs);
        return base::ok();
    }
};

struct Alter {
    Common common;
    std::string name;
    int32_t partitions = 0;
    std::vector<std::string> set;
    std::vector<std::string> unset;

    base::Status run() const {
        if (partitions == 0 && set.empty() && unset.empty())
            return base::invalid(
                "nothing to change\nGive --partitions, --set KEY=VALUE or --delete KEY.");
        ASSIGN_OR_RETURN(const auto pairs, parse_config_pairs(set));
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        // Asked first: configs can be set for names that no topic has yet.
        RETURN_IF_ERROR(client.topic(name).status());
        if (!pairs.empty() || !unset.empty())
            RETURN_IF_ERROR(client.retry([&] { return change_configs(client, pairs); }));
        if (partitions > 0) RETURN_IF_ERROR(client.retry([&] { return grow(client); }));
        print_done(common.format, {name}, "altered");
        print_idle(pairs);
        return base::ok();
    }

    base::Status change_configs(KafkaClient& client, const std::vector<KeyValue>& pairs) const {
        Alteration change{ConfigOf::topic, name, {pairs.begin(), pairs.end()}};
        for (const std::string& key : unset) change.options.emplace_back(key, std::nullopt);
        return alter_configs(client, {change}, "can't change the configuration");
    }

    base::Status grow(KafkaClient& client) const {
        kafka::CreatePartitionsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.count = partitions;
        topic.assignments.reset();
        request.timeout_ms = client.request_timeout_ms();
        ASSIGN_OR_RETURN(const auto answer, client.call<kafka::CreatePartitionsResponse>(
                                                client.controller(), request));
        for (const auto& result : answer.results)
            RETURN_IF_ERROR(
                check_error(result, "can't change the number of partitions of '" + name + "'"));
        return base::ok();
    }
};

struct Delete {
    Common common;
    std::vector<std::string> names;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        for (const std::string& name : names) RETURN_IF_ERROR(find_and_delete_topic(client, name));
        print_done(common.format, names, "deleted");
        return base::ok();
    }
};

void add_create(CLI::App& topic, Chosen& chosen) {
    auto [command, create] = add_client_command<Create>(topic, chosen, "create", "Create topics");
    command->add_option("TOPIC", create->names, "Names")->required();
    command->add_option("-p,--partitions", create->partitions, "How many (default: the cluster's)")
        ->check(at_least(1));
    command
        ->add_option("-r,--replication-factor", create->replication_factor,
                     "Replicas of each partition (default: the cluster's)")
        ->check(at_least(1));
    each_once(command->add_option("-c,--config,--set", create->configs,
                                  "KEY=VALUE, any number of times"));
    command->add_flag("--if-not-exists", create->if_not_exists,
                      "Leave existing topics as they are");
}

}  // namespace

void add_topic(CLI::App& app, Chosen& chosen) {
    CLI::App* topic = add_command_group(app, "topic", "Create, show, change and delete topics");
    add_create(*topic, chosen);

    add_topic_view(*topic, chosen);

    auto [alter, alter_options] =
        add_client_command<Alter>(*topic, chosen, "alter", "Change configuration, add partitions");
    alter->add_option("TOPIC", alter_options->name, "Name")->required();
    alter
        ->add_option("-p,--partitions", alter_options->partitions,
                     "The new number, larger than now")
        ->check(at_least(1));
    each_once(alter->add_option("-c,--set,--config", alter_options->set,
                                "KEY=VALUE, any number of times"));
    each_once(alter->add_option("--delete", alter_options->unset,
                                "KEY back to its default, any number of times"));

    add_topic_trim(*topic, chosen);

    auto [remove, remove_options] =
        add_client_command<Delete>(*topic, chosen, "delete", "Delete topics");
    remove->add_option("TOPIC", remove_options->names, "Names")->required();
}

}  // namespace cli

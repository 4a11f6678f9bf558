#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/client/kafka_client.h"
#include "cli/cluster/alter_configs.h"
#include "cli/cluster/deleted_topics.h"
#include "cli/cluster/early_erasure.h"
#include "cli/cluster/health.h"
#include "cli/cluster/topics.h"
#include "cli/commands/common/config_changes.h"
#include "cli/commands/common/offset_changes.h"
#include "cli/commands/topics/topic_selection.h"
#include "cli/links/link_requests.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/config/topic_options.h"

namespace cli {
namespace {

/// The topics that a command changed, and those for which there was nothing to do.
struct TopicOutcomes {
    std::vector<std::string> changed;
    std::vector<std::string> skipped;

    /// Calls `change`, which returns whether it changed the topic, until it fails.
    template <class Change>
    base::Status collect(const std::vector<std::string>& names, Change change) {
        for (const std::string& name : names) {
            ASSIGN_OR_RETURN(const bool is_changed, change(name));
            (is_changed ? changed : skipped).push_back(name);
        }
        return base::ok();
    }

    /// JSON has the skipped topics under `skipped_key`, unless that is null.
    void print(Format format, const char* verb, const char* skipped_key, const char* reason) const {
        if (format == Format::json && skipped_key != nullptr)
            return print_json({{verb, changed}, {skipped_key, skipped}});
        print_done(format, changed, verb);
        for (const std::string& name : skipped) std::printf("%s %s\n", name.c_str(), reason);
    }
};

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
        TopicOutcomes outcomes;
        base::Status status = outcomes.collect(names, [&](const std::string& name) {
            topic.name = name;
            return create(client, topic);
        });
        for (const std::string& name : names)
            if (status.ok()) status = client.retry([&] { return check_topic_ready(client, name); });
        if (status.ok() || !outcomes.changed.empty())
            outcomes.print(common.format, "created", if_not_exists ? "existing" : nullptr,
                           "exists already, and is unchanged");
        RETURN_IF_ERROR(status);
        for (const auto& [key, value] : pairs)
            note_if_without_effect(config::topic_options().find(key));
        // The topics exist, whether or not this check succeeds.
        warn_without_spare_replica(client, outcomes.changed).IgnoreError();
        return base::ok();
    }

    /// The topics of one command are alike.
    static base::Status warn_without_spare_replica(KafkaClient& client,
                                                   const std::vector<std::string>& created) {
        if (created.empty()) return base::ok();
        ASSIGN_OR_RETURN(const auto topic, client.topic(created.front()));
        if (!has_no_spare_replica(topic, INT64_MAX)) return base::ok();  // it has one replica
        ASSIGN_OR_RETURN(const TopicLimits limits, topic_limits(client, created.front()));
        if (limits.min_isr && has_no_spare_replica(topic, *limits.min_isr))
            print_warning(no_spare_replica_text(created));
        return base::ok();
    }

    /// Returns whether the topic was created.
    base::Result<bool> create(KafkaClient& client, const NewTopic& topic) const {
        ASSIGN_OR_RETURN(const Creation outcome, create_topic(client, topic, if_not_exists));
        if (outcome != Creation::in_doubt) return outcome == Creation::created;
        print_warning("the first attempt to create '" + topic.name +
                      "' was interrupted, and the topic exists now. If it may have existed before, "
                      "check its settings: moldau topic describe " +
                      topic.name);
        return true;
    }
};

struct Delete {
    Common common;
    TopicSelection selection;
    bool if_exists = false;
    bool yes = false;
    bool dry_run = false;
    bool erase = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        auto names = selection.expand(client);
        if (if_exists && absl::IsNotFound(names.status())) names = std::vector<std::string>();
        RETURN_IF_ERROR(names.status());
        if (dry_run) return preview(client, *names);
        if (selection.are_patterns && !yes && !names->empty()) {
            RETURN_IF_ERROR(approve(*names));
            client.set_deadline(common.deadline());  // the prompt may outlast --timeout
        }
        if (!yes && !erase && is_interactive()) RETURN_IF_ERROR(approve_copies(client, *names));
        ASSIGN_OR_RETURN(const bool is_space_short, approve_early_erasure(client, *names));
        TopicOutcomes outcomes;
        std::vector<std::string> kept;
        const auto disposal = erase ? kafka::Disposal::erase : kafka::Disposal::keep;
        base::Status status =
            outcomes.collect(*names, [&](const std::string& name) -> base::Result<bool> {
                const auto kept_for_ms = find_and_delete_topic(client, name, disposal);
                if (if_exists && absl::IsNotFound(kept_for_ms.status())) return false;
                RETURN_IF_ERROR(kept_for_ms.status());
                if (*kept_for_ms > 0) kept.push_back(name);
                return true;
            });
        if (status.ok() || !outcomes.changed.empty())
            outcomes.print(common.format, "deleted", if_exists ? "missing" : nullptr,
                           "does not exist");
        if (!kept.empty() && !is_space_short && common.format == Format::table) note_kept(kept);
        return status;
    }

    base::Status preview(KafkaClient& client, const std::vector<std::string>& names) const {
        const std::set<std::string> distinct(names.begin(), names.end());
        ASSIGN_OR_RETURN(const auto topics, if_exists ? existing_topics(client, distinct)
                                                      : find_topics(client, names));
        for (const Topic& topic : topics)
            if (topic.is_internal)
                return failure(kafka::ErrorCode::invalid_topic_exception,
                               "internal topics are managed by the cluster itself",
                               "can't delete topic '" + topic.name.value_or("") + "'");
        ASSIGN_OR_RETURN(auto partitions, select_partitions(topics));
        ASSIGN_OR_RETURN(const auto listing,
                         list_available_offsets(client, {.partitions = std::move(partitions)}));
        auto rows = Json::array();
        const auto add_row = [&](const TopicPartition& partition, const Json& start,
                                 const Json& end) {
            rows.push_back({{"topic", partition.first},
                            {"partition", partition.second},
                            {"start", start},
                            {"end", end}});
        };
        for (const auto& [partition, found] : listing.resolved)
            add_row(partition, found.range.start, found.range.end);
        for (const auto& [partition, reason] : listing.errors) add_row(partition, Json(), Json());
        print_partition_rows(common.format, {"TOPIC", "P", "START", "END"}, rows);
        if (!topics.empty()) print_note(disposal_text(client, topics));
        return finish_dry_run(listing);
    }

    /// Says whether the deletion could be undone.
    std::string disposal_text(KafkaClient& client, const std::vector<Topic>& topics) const {
        constexpr const char* erased = "the messages would be erased, and could not be undeleted";
        if (erase) return erased;
        const auto is_kept = keeps_deleted_topic(client, topics.front().name.value_or(""));
        if (!is_kept.ok())
            return "it is unknown whether this could be undone: " + base::message(is_kept.status());
        if (!*is_kept) return erased;
        std::vector<std::string> names;
        names.reserve(topics.size());
        for (const Topic& topic : topics) names.push_back(topic.name.value_or(""));
        if (std::string warning = early_erasure_warning(client, names); !warning.empty())
            return warning;
        std::string out = "moldau topic undelete could undo this, unless space gets short";
        const auto copies = read_only_copies(client);
        for (const std::string& name : names)
            if (copies.contains(name)) out += "; but not for " + name + ", which is a link's copy";
        return out;
    }

    base::Status approve_copies(KafkaClient& client, std::vector<std::string> names) const {
        constexpr size_t max_names = 10;
        const auto copies = read_only_copies(client);
        std::erase_if(names, [&](const std::string& name) { return !copies.contains(name); });
        if (names.empty()) return base::ok();
        RETURN_IF_ERROR(
            confirm("A link's copy can't be undeleted, even if the source lacks its "
                    "messages. Erase " +
                    abridged(names, max_names) + "?"));
        client.set_deadline(common.deadline());
        return base::ok();
    }

    /// Warns, and prompts on a terminal, if space is too short to keep the topics. Returns whether
    /// it is.
    base::Result<bool> approve_early_erasure(KafkaClient& client,
                                             const std::vector<std::string>& names) const {
        const std::string warning = erase ? "" : early_erasure_warning(client, names);
        if (!warning.empty()) print_warning(warning);
        if (!warning.empty() && !yes && is_interactive())
            RETURN_IF_ERROR(confirm("Delete anyway?"));
        client.set_deadline(common.deadline());
        return !warning.empty();
    }

    static void note_kept(const std::vector<std::string>& names) {
        constexpr size_t max_names = 5;
        print_note("the messages of " + abridged(names, max_names) +
                   " stay on disk for a while, unless space gets short: see moldau topic list "
                   "--deleted, and moldau topic undelete");
    }

    static base::Status approve(const std::vector<std::string>& names) {
        constexpr size_t max_names = 50;
        const std::string topics =
            counted(std::ssize(names), "topic") + " (" + abridged(names, max_names) + ")";
        if (is_interactive()) return confirm("Delete " + topics + "?");
        return base::invalid("this would delete " + topics + "\nTo do so, add --yes.");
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
    add_topic_alter(*topic, chosen);
    add_topic_trim(*topic, chosen);

    auto [remove, remove_options] =
        add_client_command<Delete>(*topic, chosen, "delete", "Delete topics");
    remove_options->selection.add_options(*remove)->required();
    remove->add_flag("--if-exists", remove_options->if_exists, "Skip topics that don't exist");
    remove->add_flag("--dry-run", remove_options->dry_run,
                     "Only show the offsets that would be deleted");
    remove->add_flag("-y,--yes", remove_options->yes,
                     "Don't prompt for --regex, or for a topic that can't be undeleted");
    remove->add_flag("--erase", remove_options->erase,
                     "Erase the messages now, so that the topic can't be undeleted");
    add_topic_undelete(*topic, chosen);
}

}  // namespace cli

// restore node and restore topic.
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "absl/strings/str_join.h"
#include "broker/backup/node_restore.h"
#include "broker/exposure.h"
#include "cli/backups/backup_choice.h"
#include "cli/backups/topic_restore.h"
#include "cli/commands/common/options.h"
#include "cli/terminal/prompt.h"
#include "common/base/broker_list.h"
#include "common/metadata/partition_state.h"

namespace cli {
namespace {

struct RestoreCommand {
    Common common;
    BackupChoice choice;
    bool dry_run = false;
    bool yes = false;
    bool accepts_gaps = false;

    void add_options(CLI::App& command) {
        add_bucket_options(command, choice);
        command.add_option("--backup", choice.backup,
                           "An id, latest, or a time: then the last one up to it");
        command.add_flag("--accept-gaps", accepts_gaps,
                         "Go on without the records of missing or damaged objects, and name them");
        command.add_flag("--dry-run", dry_run, "Show the plan, and change nothing");
        command.add_flag("-y,--yes", yes, "Don't ask for confirmation on a terminal");
    }

    /// Shows the plan. Returns whether to carry it out.
    base::Result<bool> approve(const backup::Manifest& manifest, const std::string& plan,
                               const std::vector<std::string>& warnings) const {
        if (common.format == Format::table)
            std::printf("%s\n%s", backup_text(manifest).c_str(), plan.c_str());
        std::fflush(stdout);
        for (const std::string& warning : warnings) print_warning(warning);
        for (const std::string& warning : incomplete_warnings(manifest)) print_warning(warning);
        if (!dry_run && !yes && is_interactive()) RETURN_IF_ERROR(confirm("Restore it?"));
        return !dry_run;
    }

    static void print_gaps(const std::vector<std::string>& gaps) {
        for (const std::string& gap : gaps) print_warning("not restored: " + gap);
    }
};

struct RestoreNode : RestoreCommand {
    std::vector<int32_t> brokers;
    std::vector<std::string> included, excluded;
    bool if_blank = false;
    bool copies_first = false;

    base::Status run() const {
        base::Status status = restore();
        if (!absl::IsAlreadyExists(status)) return status;
        if (!if_blank)
            return base::precondition(base::message(status) +
                                      "\nNothing was changed. A restore makes a new cluster: it "
                                      "needs empty directories, an "
                                      "unused bucket.url, and the old nodes stopped.\nIf only this "
                                      "node has lost its disk, just "
                                      "start it: it copies its replicas from the others.");
        if (common.format == Format::json)
            print_json({{"restored", false}, {"skipped", base::message(status)}});
        else std::printf("nothing to restore: %s\n", base::message(status).c_str());
        return base::ok();
    }

    base::Status restore() const {
        if (choice.url.empty() && choice.store_file.empty())
            return base::invalid(
                "--from is required: the bucket.url of the cluster that has taken the backup");
        ASSIGN_OR_RETURN(const auto properties, choice.configuration.read());
        const broker::Settings settings = broker::settings_from(properties);
        broker::restrict_new_files(settings);
        RETURN_IF_ERROR(broker::check_blank(settings));
        ASSIGN_OR_RETURN(const std::string running_cluster, broker::check_first_restore(settings));
        ASSIGN_OR_RETURN(const auto source, choice.open());
        ASSIGN_OR_RETURN(auto manifest, choice.find(*source));
        ASSIGN_OR_RETURN(const auto plan,
                         broker::plan_restore(settings, *source, std::move(manifest), choices(),
                                              running_cluster));
        ASSIGN_OR_RETURN(const bool restores,
                         approve(plan->manifest, plan_text(settings, *plan), plan->warnings));
        std::vector<std::string> gaps = plan->gaps;
        if (restores) {
            ReadProgress progress("restoring", broker::total_bytes(plan->replicas) +
                                                   broker::total_bytes(plan->tiers));
            ASSIGN_OR_RETURN(gaps,
                             broker::restore_node(settings, *source, *plan, progress.callback()));
        }
        print_gaps(gaps);
        if (common.format == Format::json) print_json(plan_json(settings, *plan, gaps, restores));
        else if (restores)
            std::printf(
                "restored node %d. Run this on every other node with --backup %s, then start them "
                "all.\n",
                settings.id.value, std::to_string(plan->manifest.id()).c_str());
        return base::ok();
    }

    broker::RestoreChoices choices() const {
        broker::RestoreChoices out{
            .brokers = {}, .accepts_gaps = accepts_gaps, .copies_first = copies_first};
        for (const int32_t id : brokers) out.brokers.push_back({id});
        if (!included.empty()) out.topics.include = included;
        out.topics.exclude = excluded;
        return out;
    }

    static std::set<std::string> directories(const broker::Settings& settings) {
        std::set<std::string> out{std::filesystem::absolute(settings.metadata_dir)};
        for (const std::string& path : settings.log_dirs)
            out.insert(std::filesystem::absolute(path));
        return out;
    }

    static std::string size_text(const std::vector<broker::RestorePlan::Partition>& partitions) {
        return counted(std::ssize(partitions), "partition") + ", " +
               bytes_text(static_cast<int64_t>(broker::total_bytes(partitions)));
    }

    static std::string plan_text(const broker::Settings& settings,
                                 const broker::RestorePlan& plan) {
        std::string text = "new cluster " + plan.target.cluster_id + " with " +
                           counted(plan.manifest.topics_size(), "topic") + ", on brokers " +
                           base::broker_list(plan.target.brokers) + "\n";
        const std::string node = "node " + std::to_string(settings.id.value);
        text += node + " gets " + (settings.id == plan.founder ? "the metadata and " : "") +
                size_text(plan.replicas) + "\n";
        text +=
            "its directories: " + displayable(absl::StrJoin(directories(settings), ", ")) + "\n";
        if (!plan.tiers.empty())
            text +=
                node + " copies the tiers to the new bucket.url: " + size_text(plan.tiers) + "\n";
        if (!plan.source_tiers.empty())
            text += "the brokers serve tiered records from the backup, and copy them meanwhile: " +
                    size_text(plan.source_tiers) +
                    ". Keep the backup and its credentials until then\n";
        constexpr size_t max_names = 10;
        if (!plan.empty_topics.empty())
            text += "excluded topics get no records: " +
                    displayable(abridged(plan.empty_topics, max_names)) + "\n";
        return text +
               "the time since the backup does not count towards the retention of its records and "
               "offsets\n"
               "a backup has no nodes' options, keys or secrets: they come from this "
               "configuration\n";
    }

    static Json plan_json(const broker::Settings& settings, const broker::RestorePlan& plan,
                          const std::vector<std::string>& gaps, bool restored) {
        return {{"backup", backup_json(backup::summary_of(plan.manifest))},
                {"cluster", plan.target.cluster_id},
                {"brokers", metadata::plain_ids(plan.target.brokers)},
                {"node", settings.id.value},
                {"directories", directories(settings)},
                {"replicas", plan.replicas.size()},
                {"replica_bytes", broker::total_bytes(plan.replicas)},
                {"tier_bytes",
                 broker::total_bytes(plan.tiers) + broker::total_bytes(plan.source_tiers)},
                {"tier_bytes_copied_later", broker::total_bytes(plan.source_tiers)},
                {"excluded_topics", plan.empty_topics},
                {"gaps", gaps},
                {"warnings", plan.warnings},
                {"restored", restored}};
    }
};

struct RestoreTopic : RestoreCommand {
    std::string name;
    std::string new_name;
    std::vector<std::string> options;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto source, choice.open());
        ASSIGN_OR_RETURN(const auto manifest, choice.find(*source));
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto plan, TopicRestore::plan(source->objects(), manifest, client,
                                                             name, new_name, options));
        const std::string text = "new topic " + displayable(new_name) + " with " +
                                 counted(plan.topic.partitions, "partition") +
                                 " gets the committed records of " + displayable(name) + ", " +
                                 bytes_text(static_cast<int64_t>(plan.bytes)) +
                                 ", at new offsets\n";
        ASSIGN_OR_RETURN(const bool restores, approve(manifest, text, {}));
        TopicRestore::Result result;
        if (restores) {
            ASSIGN_OR_RETURN(result, plan.run({source->objects(), manifest, accepts_gaps}, common,
                                              ReadProgress("restoring", plan.bytes).callback()));
        }
        print_gaps({result.gaps.begin(), result.gaps.end()});
        if (common.format == Format::json)
            print_json({{"backup", backup_json(backup::summary_of(manifest))},
                        {"topic", new_name},
                        {"partitions", plan.topic.partitions},
                        {"bytes", plan.bytes},
                        {"records", result.records},
                        {"gaps", result.gaps},
                        {"restored", restores}});
        else if (restores) std::printf("restored %s\n", counted(result.records, "record").c_str());
        return base::ok();
    }
};

}  // namespace

void add_restore(CLI::App& app, Chosen& chosen) {
    CLI::App* group =
        add_command_group(app, "restore", "Restore a cluster or a topic from a backup");
    auto [node, node_options] = add_command<RestoreNode>(
        *group, chosen, "node",
        "Write a backup into a blank node; run it on every node of the new cluster");
    node_options->add_options(*node);
    add_format_option(*node, node_options->common);
    node->add_option("--brokers", node_options->brokers,
                     "The ids of the new cluster's brokers (default: the backup's)")
        ->delimiter(',')
        ->check(at_least(0));
    node->add_option("--include", node_options->included,
                     "Only these topics get their records; * matches any text")
        ->delimiter(',');
    node->add_option("--exclude", node_options->excluded,
                     "These topics are created without records")
        ->delimiter(',');
    node->add_flag("--copy-first", node_options->copies_first,
                   "Copy tiered records now, so that the cluster never needs the backup");
    node->add_flag(
        "--if-blank", node_options->if_blank,
        "Do nothing if the node has data or belongs to a cluster: for an init container");

    auto [topic, topic_options] = add_client_command<RestoreTopic>(
        *group, chosen, "topic", "Copy a topic of a backup into a new topic of a running cluster");
    topic->add_option("TOPIC", topic_options->name, "Its name in the backup")->required();
    topic->add_option("--as", topic_options->new_name, "The name of the new topic")->required();
    each_once(topic->add_option(
        "-c,--topic-config", topic_options->options,
        "KEY=VALUE over the old options and retention.ms=-1, any number of times"));
    topic_options->add_options(*topic);
}

}  // namespace cli

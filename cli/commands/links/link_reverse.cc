#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/features.h"
#include "cli/cluster/look.h"
#include "cli/cluster/overview.h"
#include "cli/commands/links/link.h"
#include "cli/links/link_view.h"
#include "cli/links/reversal_plan.h"
#include "cli/terminal/prompt.h"
#include "common/io/shard.h"
#include "common/metadata/features.h"
#include "services/link/sync_topics.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

struct PlannedReversal {
    int64_t topics = 0;    // that are writable now
    int64_t replicas = 0;  // of these topics
    ReversedPartitions partitions;
    ReversalPlan plan;

    std::string effect() const {
        std::string out = fmt::format(
            "This cluster stops accepting writes to {}, and sets aside {} that the source never "
            "copied.",
            counted(topics, "topic"), counted(plan.lost, "record"));
        if (std::ranges::any_of(partitions, [](const auto& p) { return p.query.offset < p.cut; }))
            out += " It also sets aside the transactions that the failover aborted.";
        if (plan.kept_history > 0)
            out += fmt::format(" It keeps {} from before the source's start.",
                               counted(plan.kept_history, "record"));
        if (plan.deleted_history > 0)
            out += fmt::format(" It deletes {} from before the source's start.",
                               counted(plan.deleted_history, "record"));
        return out;
    }

    int64_t unreported_replicas() const {
        int64_t out = replicas;
        for (const ReversedPartition& p : partitions) out -= std::ssize(p.replicas);
        return std::max<int64_t>(out, 0);
    }

    void warn_of_unreported_replicas() const {
        if (unreported_replicas() > 0)
            print_warning(
                counted(unreported_replicas(), "replica") +
                " did not report. One that is offline sets its records aside when it returns; one "
                "of release 0.3.0 drops those that exceed log.set.aside.bytes");
    }

    void warn_of_missing_records() const {
        constexpr size_t max_names = 10;
        std::vector<std::string> names;
        for (const ReversedPartition& p : partitions)
            if (p.missing() > 0)
                names.push_back(fmt::format("{} (offsets {} to {})", partition_text(p.name),
                                            p.source.start, p.here.start - 1));
        if (!names.empty())
            print_warning("the source has older records that this cluster will still lack: " +
                          abridged(names, max_names) +
                          ". To copy such a topic again, pause the link afterwards, delete the "
                          "topic here, and resume");
    }
};

void print_reversal_plan(Format format, const PlannedReversal& planned) {
    Table table({"TOPIC", "P", "CUT AT", "OFFSETS CUT", "SET ASIDE FROM", "OLDER THAN SOURCE"});
    Json rows = Json::array();
    for (const ReversedPartition& p : planned.partitions) {
        if (p.lost() == 0 && p.history() == 0) continue;
        table.add({p.name.first, std::to_string(p.name.second), std::to_string(p.cut),
                   std::to_string(p.lost()), std::to_string(p.query.offset),
                   std::to_string(p.history())});
        rows.push_back({{"topic", p.name.first},
                        {"partition", p.name.second},
                        {"cut_at", p.cut},
                        {"offsets_cut", p.lost()},
                        {"set_aside_from", p.query.offset},
                        {"older_than_source", p.history()}});
    }
    if (format == Format::json)
        return print_json({{"topics", planned.topics},
                           {"partitions", std::move(rows)},
                           {"kept_history", planned.plan.kept_history},
                           {"deleted_history", planned.plan.deleted_history},
                           {"unreported_replicas", planned.unreported_replicas()},
                           {"blockers", planned.plan.blockers}});
    if (!rows.empty()) table.print();
    std::printf("%s\nNothing was changed.\n", planned.effect().c_str());
    std::fflush(stdout);
}

/// Prints the files that the replicas have written, unless the format is JSON, and returns them.
Json report_reversal(Format format, const PlannedReversal& done) {
    Table table({"TOPIC", "P", "SET ASIDE FROM", "RECORDS", "REPLICAS"});
    Json rows = Json::array();
    std::vector<std::string> unconfirmed;
    for (const ReversedPartition& p : done.partitions) {
        const auto best =
            std::ranges::max_element(p.replicas, {}, &kafka::ReplicaReversal::records);
        const bool has_file = best != p.replicas.end() && best->first_offset >= 0;
        if (has_file ? !best->complete : p.lost() > 0)
            unconfirmed.push_back(partition_text(p.name));
        if (!has_file) continue;
        const auto replicas =
            std::ranges::count(p.replicas, best->records, &kafka::ReplicaReversal::records);
        table.add({p.name.first, std::to_string(p.name.second), std::to_string(best->first_offset),
                   std::to_string(best->records), std::to_string(replicas)});
        rows.push_back({{"topic", p.name.first},
                        {"partition", p.name.second},
                        {"first_offset", best->first_offset},
                        {"records", best->records},
                        {"replicas", replicas}});
    }
    if (format == Format::table) {
        std::printf("reversed %s: this cluster now copies the source\n",
                    counted(done.topics, "topic").c_str());
        if (!rows.empty()) table.print();
    }
    if (!rows.empty())
        print_note(
            "to read the set-aside records, run on a broker's machine: moldau partition set-aside "
            "list");
    if (done.plan.kept_history > 0)
        print_note("this cluster keeps " + counted(done.plan.kept_history, "record") +
                   " from before the source's start, under its own retention");
    constexpr size_t max_names = 10;
    if (!unconfirmed.empty())
        print_warning(
            "no replica confirms that all truncated records are set aside, so see the brokers' "
            "logs: " +
            abridged(unconfirmed, max_names));
    return {{"set_aside", std::move(rows)}, {"unconfirmed", unconfirmed}};
}

struct LinkReverse : LinkCommand {
    LinkFlags flags;
    CopyWait wait;
    bool yes = false;
    bool dry_run = false;
    bool undo = false;

    base::Status run() const {
        kafka::AlterLinkRequest request = request_for(LinkAction::reverse);
        ASSIGN_OR_RETURN(request.options, link_options_of(flags, io::wall_clock()));
        ASSIGN_OR_RETURN(PlannedReversal planned, plan(request));
        planned.warn_of_unreported_replicas();
        planned.warn_of_missing_records();
        if (undo)
            print_note(
                "groups that have members here, or no offset at the source, keep what they "
                "committed in the drill. Stop and delete them, or a failover makes them skip "
                "records");
        if (dry_run) print_reversal_plan(common.format, planned);
        if (!planned.plan.blockers.empty())
            return with_exit_code(Exit::unmet,
                                  base::precondition("not reversed, as records would be lost" +
                                                     abridged_lines(planned.plan.blockers)));
        if (dry_run) return base::ok();
        if (!yes) RETURN_IF_ERROR(confirm_loss(planned.effect(), "a reversal"));
        RETURN_IF_ERROR(send(request).status());
        RETURN_IF_ERROR(wait_for_replicas(planned.partitions));
        const Json outcome = report_reversal(common.format, planned);
        return wait.finish(*this, &outcome);
    }

    /// Completes the request. Changes nothing in either cluster.
    base::Result<PlannedReversal> plan(kafka::AlterLinkRequest& request) const {
        ASSIGN_OR_RETURN(KafkaClient here, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(KafkaClient source,
                         connect_to_source(flags.source, flags.source_config, common.deadline()));
        ASSIGN_OR_RETURN(const auto cut_over_links, add_reversals(here, source, request));
        kafka::AlterLinkRequest validation = request;
        validation.validate_only = true;
        ASSIGN_OR_RETURN(const auto changed, send(validation));
        PlannedReversal out;
        if (changed.empty()) return out;
        here.set_deadline(common.deadline());
        ASSIGN_OR_RETURN(const auto found, find_topics(here, changed));
        out.topics = std::ssize(found);
        for (const Topic& topic : found)
            for (const auto& p : topic.partitions) out.replicas += std::ssize(p.replica_nodes);
        ASSIGN_OR_RETURN(const auto partitions, select_partitions(found));
        const OffsetQuery query{partitions};
        ASSIGN_OR_RETURN(const auto ours, list_all_offsets(here, query));
        ASSIGN_OR_RETURN(const auto theirs, query_source(source, common, [&] {
                             return list_all_offsets(source, query);
                         }));
        out.partitions = reversed_partitions(request.reversals, ours, theirs);
        add_divergences(cut_over_links, out.partitions);
        here.set_deadline(common.deadline());
        ASSIGN_OR_RETURN(const FollowStart follow, follow_start(here, request));
        ASSIGN_OR_RETURN(const auto dirs,
                         here.retry([&] { return describe_replicas(here, out.partitions); }));
        out.plan = plan_reversal(out.partitions, dirs, follow);
        return out;
    }

    /// Returns the links that have recorded the cut-overs.
    base::Result<std::vector<DescribedLink>> add_reversals(KafkaClient& here, KafkaClient& source,
                                                           kafka::AlterLinkRequest& request) const {
        ASSIGN_OR_RETURN(const auto settings, link_settings(request.options));
        ASSIGN_OR_RETURN(const auto ours, metadata_of(here, {}));
        ASSIGN_OR_RETURN(const auto theirs, query_source(source, common, [&] {
                             return source.metadata(std::nullopt);
                         }));
        const std::string cluster = ours.cluster_id.value_or("");
        request.source_cluster_id = theirs.cluster_id.value_or("");
        const auto links = query_source(source, common, [&] { return list_links(source); });
        if (undo) {
            // Kafka has no links.
            if (!absl::IsFailedPrecondition(links.status())) RETURN_IF_ERROR(links.status());
            ASSIGN_OR_RETURN(const DescribedLink link, describe());
            ASSIGN_OR_RETURN(
                request.reversals,
                find_cut_overs(link, cluster, theirs, links.value_or(std::vector<DescribedLink>()),
                               settings.topics));
            // The patterns only choose among the link's topics.
            std::erase_if(request.options,
                          [](const auto& option) { return option.name.starts_with("topics."); });
            return std::vector{link};
        }
        RETURN_IF_ERROR(links.status());
        ASSIGN_OR_RETURN(request.reversals, find_reversals(*links, cluster, settings.topics));
        std::set<std::string> names;
        for (const auto& reversal : request.reversals) names.insert(reversal.name);
        ASSIGN_OR_RETURN(const auto found, existing_topics(here, names));
        // The link copies a topic that was deleted here like any new one.
        std::erase_if(request.reversals, [&](const auto& reversal) {
            return std::ranges::count(found, reversal.name, &Topic::name) == 0;
        });
        RETURN_IF_ERROR(warn_of_other_topics(here, settings, names));
        return *links;
    }

    base::Result<FollowStart> follow_start(KafkaClient& here,
                                           const kafka::AlterLinkRequest& request) const {
        ASSIGN_OR_RETURN(const auto given, link_settings(request.options));
        if (given.follow_log_start.has_value()) return FollowStart{given.follow_log_start, true};
        ASSIGN_OR_RETURN(const auto links, here.retry([&] { return list_links(here); }));
        const auto link = std::ranges::find(links, name, &DescribedLink::name);
        if (link != links.end()) {
            ASSIGN_OR_RETURN(const auto stored, link_settings(link->options));
            if (stored.follow_log_start.has_value()) return FollowStart{stored.follow_log_start};
        }
        ASSIGN_OR_RETURN(Connection* const broker, here.any());
        ASSIGN_OR_RETURN(const int16_t level,
                         finalized_level(*broker, metadata::kMetadataVersion, here.deadline()));
        // Below this level a broker may run 0.3.0, or be rolled back to it, whose default is true.
        return level < metadata::kLevelWithSafeguards ? FollowStart{true} : FollowStart();
    }

    /// Such as a topic that was created just before the failover, or deleted after it.
    static base::Status warn_of_other_topics(KafkaClient& here,
                                             const config::LinkSettings& settings,
                                             const std::set<std::string>& reversed) {
        ASSIGN_OR_RETURN(const auto all, here.retry([&] { return complete_metadata(here); }));
        const auto copies = read_only_copies(here);
        std::vector<std::string> others;
        for (const Topic& topic : all.topics) {
            const std::string name = topic.name.value_or("");
            if (links::is_selected(topic, settings) && !reversed.contains(name) &&
                !copies.contains(name))
                others.push_back(name);
        }
        constexpr size_t max_names = 10;
        if (!others.empty())
            print_warning("the source has no copy of these topics, so they stay writable here: " +
                          abridged(others, max_names));
        return base::ok();
    }

    base::Status wait_for_replicas(ReversedPartitions& partitions) const {
        const auto poll = [&](KafkaClient& client) -> base::Result<Left> {
            RETURN_IF_ERROR(describe_replicas(client, partitions).status());
            std::vector<std::string> pending;
            for (const ReversedPartition& p : partitions)
                if (!std::ranges::all_of(p.replicas, &kafka::ReplicaReversal::done))
                    pending.push_back(partition_text(p.name));
            constexpr size_t max_names = 5;
            return pending.empty()
                       ? Left{}
                       : Left{"setting aside records of " + abridged(pending, max_names)};
        };
        base::Status waited =
            look_until_done(common, common.deadline(), poll, std::chrono::milliseconds(200));
        if (waited.ok()) return waited;
        return {waited.code(), "the reversal has begun, and continues: " + base::message(waited) +
                                   "\nA replica truncates nothing until its records are set aside. "
                                   "If they no longer fit, raise log.set.aside.bytes."};
    }
};

}  // namespace

void add_link_reverse(CLI::App& parent, Chosen& chosen) {
    auto [reverse, options] = add_link_command<LinkReverse>(
        parent, chosen, "reverse",
        "Turn a former source into the copy of the cluster that took over");
    add_source_options(*reverse, options->flags)->required();
    add_link_flags(*reverse, options->flags);
    options->wait.attach(*reverse);
    reverse->add_flag("-y,--yes", options->yes,
                      "Set aside the records that were not copied, without a prompt");
    reverse->add_flag("--dry-run", options->dry_run, "Only print the plan");
    reverse->add_flag(
        "--undo-failover", options->undo,
        "After a drill: set aside what was written here since, and follow the same source again");
}

}  // namespace cli

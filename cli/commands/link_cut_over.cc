#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/commands/link.h"
#include "cli/links/link_reversal.h"
#include "cli/links/link_view.h"
#include "cli/links/link_wait.h"
#include "cli/terminal/prompt.h"
#include "io/shard.h"
#include "link/sync_topics.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

/// Prompts on a terminal, and fails elsewhere.
base::Status confirm_loss(const std::string& effect, const std::string& action) {
    if (is_interactive()) return confirm(effect + " Continue?");
    return base::invalid(action + " needs confirmation\n" + effect + "\nTo go ahead, add --yes.");
}

void print_cut_over(const Common& common, const DescribedLink& link, const char* done) {
    if (common.format == Format::json) return print_json(link_json(link));
    const int64_t topics = std::ssize(link.topics);
    std::printf("%s %s of %s: %s writable here\n", done, counted(topics, "topic").c_str(),
                displayable(link.name).c_str(), topics == 1 ? "it is" : "they are");
    constexpr size_t max_shown = 20;
    const std::vector<std::string> losses = cut_over_losses(link);
    for (size_t i = 0; i < std::min(losses.size(), max_shown); ++i) print_warning(losses[i]);
    if (losses.size() > max_shown)
        print_warning(fmt::format("{} more are listed by: moldau link status {} -o json",
                                  losses.size() - max_shown, link.name));
    print_note("records that are written to the source from now on are not copied");
}

struct LinkPromote : LinkCommand {
    base::Status run() const {
        // After the drain, the leaders may need an election to end their logs.
        constexpr std::chrono::seconds margin{30};
        Common requests = common;  // a short drain must not shorten them
        requests.timeout_seconds = std::max(common.timeout_seconds, Common().timeout_seconds);
        kafka::AlterLinkRequest request = request_for(LinkAction::promote);
        request.drain_timeout_ms = static_cast<int32_t>(common.timeout().count());
        RETURN_IF_ERROR(look(requests, [&](KafkaClient& client) {
                            return alter_link(client, request);
                        }).status());
        ASSIGN_OR_RETURN(const DescribedLink link,
                         wait_until_writable(common, common.deadline() + margin, name, topics));
        print_cut_over(common, link, "promoted");
        // Whatever the link left out is now final.
        for (const kafka::SyncProgress& sync : link.sync)
            if (!sync.error.empty() && sync.part != "promotion" &&
                (topics.empty() || sync.part == "groups"))
                print_warning(sync.part + ": " + sync.error);
        return base::ok();
    }
};

struct LinkFailover : LinkCommand {
    bool yes = false;

    base::Status run() const {
        if (!yes) {
            ASSIGN_OR_RETURN(const DescribedLink before, describe());
            if (kafka::copy_totals(before.topics).read_only > 0)
                RETURN_IF_ERROR(confirm_loss(
                    failover_loss_text(before) +
                        " If the source still runs, `moldau link promote` loses nothing.",
                    "a failover"));
        }
        RETURN_IF_ERROR(send(request_for(LinkAction::failover)).status());
        ASSIGN_OR_RETURN(const DescribedLink link,
                         wait_until_writable(common, common.deadline(), name, topics));
        print_cut_over(common, link, "failed over");
        return base::ok();
    }
};

struct LinkReverse : LinkCommand {
    LinkFlags flags;
    CopyWait wait;
    bool yes = false;

    base::Status run() const {
        kafka::AlterLinkRequest request = request_for(LinkAction::reverse);
        ASSIGN_OR_RETURN(request.options, link_options_of(flags, io::wall_clock()));
        ASSIGN_OR_RETURN(const auto cuts, plan(request));
        int64_t records = 0;
        for (const ReversalCut& cut : cuts) records += cut.offsets.end - cut.offsets.start;
        if (!yes)
            RETURN_IF_ERROR(confirm_loss(
                fmt::format("This cluster stops accepting writes to {}, and sets aside {} that "
                            "the source never copied.",
                            counted(std::ssize(request.reversals), "topic"),
                            counted(records, "record")),
                "a reversal"));
        RETURN_IF_ERROR(send(request).status());
        if (common.format == Format::table) print(request, cuts);
        return wait.finish(*this);
    }

    /// Completes the request from the links of the other cluster.
    base::Result<std::vector<ReversalCut>> plan(kafka::AlterLinkRequest& request) const {
        ASSIGN_OR_RETURN(const auto settings, link_settings(request.options));
        ASSIGN_OR_RETURN(KafkaClient here, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(KafkaClient source,
                         connect_to_source(flags.source, flags.source_config, common.deadline()));
        ASSIGN_OR_RETURN(const auto ours, metadata_of(here, {}));
        ASSIGN_OR_RETURN(const auto theirs,
                         query_source(source, common, [&] { return metadata_of(source, {}); }));
        ASSIGN_OR_RETURN(const auto links,
                         query_source(source, common, [&] { return list_links(source); }));
        request.source_cluster_id = theirs.cluster_id.value_or("");
        ASSIGN_OR_RETURN(request.reversals,
                         find_reversals(links, ours.cluster_id.value_or(""), settings.topics));
        std::set<std::string> names;
        for (const auto& reversal : request.reversals) names.insert(reversal.name);
        ASSIGN_OR_RETURN(const auto found, existing_topics(here, names));
        RETURN_IF_ERROR(warn_of_other_topics(here, settings, names));
        // The link copies a topic that was deleted here like any new one.
        std::erase_if(request.reversals, [&](const auto& reversal) {
            return std::ranges::count(found, reversal.name, &Topic::name) == 0;
        });
        ASSIGN_OR_RETURN(const auto partitions, select_partitions(found));
        ASSIGN_OR_RETURN(const auto listing, list_all_offsets(here, {partitions}));
        return reversal_cuts(request.reversals, listing);
    }

    /// Such as a topic that was created just before the failover, or deleted after it.
    static base::Status warn_of_other_topics(KafkaClient& here,
                                             const config::LinkSettings& settings,
                                             const std::set<std::string>& reversed) {
        ASSIGN_OR_RETURN(const auto all, here.retry([&] { return here.metadata(std::nullopt); }));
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

    static void print(const kafka::AlterLinkRequest& request,
                      const std::vector<ReversalCut>& cuts) {
        std::printf("reversed %s: this cluster now copies the source\n",
                    counted(std::ssize(request.reversals), "topic").c_str());
        if (cuts.empty()) return;
        Table table({"TOPIC", "P", "SET ASIDE FROM", "OFFSETS"});
        for (const ReversalCut& cut : cuts)
            table.add({cut.partition.first, std::to_string(cut.partition.second),
                       std::to_string(cut.offsets.start),
                       std::to_string(cut.offsets.end - cut.offsets.start)});
        table.print();
        print_note("records written since this count are set aside too");
        print_note("to read them, run on a broker's machine: moldau partition set-aside list");
    }
};

}  // namespace

void add_link_cut_over(CLI::App& parent, Chosen& chosen) {
    auto [promote, promote_options] = add_link_command<LinkPromote>(
        parent, chosen, "promote", "Cut over without loss, once the source is no longer written");
    promote_options->add_topic_option(*promote);
    promote->get_option("--timeout")
        ->description(
            "Seconds until copying continues, with exit code 3, if the source is still "
            "written")
        ->default_val(60);

    auto [failover, failover_options] = add_link_command<LinkFailover>(
        parent, chosen, "failover", "Make the copies writable at once, as the source is gone");
    failover_options->add_topic_option(*failover);
    failover->add_flag("-y,--yes", failover_options->yes, "Accept the loss without a prompt");

    auto [reverse, reverse_options] = add_link_command<LinkReverse>(
        parent, chosen, "reverse",
        "Turn a former source into the copy of the cluster that took over");
    add_source_options(*reverse, reverse_options->flags)->required();
    add_link_flags(*reverse, reverse_options->flags);
    reverse_options->wait.attach(*reverse);
    reverse->add_flag("-y,--yes", reverse_options->yes,
                      "Set aside the records that were not copied, without a prompt");
}

}  // namespace cli

#include <cstdio>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "cli/cluster/group_report.h"
#include "cli/cluster/groups.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/kafka_client/lag.h"
#include "common/metadata/internal_topics.h"

namespace cli {
namespace {

using kafka_client::GroupProgress;
using kafka_client::OffsetRanges;

base::Result<GroupProgress> fetch_progress(KafkaClient& client, const ListedGroup& listed) {
    GroupProgress group;
    if (listed.group_type == kafka::name(kafka::GroupType::share))
        group.description.type = kafka::GroupType::share;
    if (listed.group_state != "Empty") {
        ASSIGN_OR_RETURN(group.description, describe_group(client, listed.group_id));
    }
    ASSIGN_OR_RETURN(group.offsets,
                     fetch_group_offsets(client, listed.group_id, group.is_shared()));
    return group;
}

/// Of all partitions of these topics, except deleted ones. Call it after fetching the offsets, so
/// that no commit is newer than the end.
base::Result<OffsetRanges> list_ends(KafkaClient& client, const std::set<std::string>& names) {
    ASSIGN_OR_RETURN(const auto topics, existing_topics(client, names));
    OffsetQuery query;
    ASSIGN_OR_RETURN(query.partitions, select_partitions(topics));
    ASSIGN_OR_RETURN(const auto listing, list_available_offsets(client, std::move(query)));
    if (!listing.errors.empty())
        print_warning("the lag is unknown for " + errors_text(listing.errors));
    OffsetRanges out;
    for (const auto& [partition, found] : listing.resolved) out[partition] = found.range;
    for (const auto& [partition, reason] : listing.errors)
        out[partition] =
            reason == was_deleted ? base::not_found(reason) : base::unavailable(reason);
    return out;
}

std::string text_or_dash(const std::string& text) { return text.empty() ? "-" : text; }

/// A group whose offsets can't be read is left out, with one warning for all of them.
std::map<std::string, GroupProgress> fetch_all_progress(KafkaClient& client,
                                                        const std::vector<ListedGroup>& groups) {
    std::map<std::string, GroupProgress> out;
    base::Status first_error;
    for (const ListedGroup& group : groups) {
        auto progress = fetch_progress(client, group);
        first_error.Update(progress.status());
        if (progress.ok()) out[group.group_id] = *std::move(progress);
        else if (!absl::IsFailedPrecondition(progress.status())) client.disconnect();
    }
    if (!first_error.ok()) {
        const std::string why = base::message(first_error);
        print_warning("the lag is unknown for " +
                      counted(std::ssize(groups) - std::ssize(out), "group") + ": " +
                      why.substr(0, why.find('\n')));
    }
    return out;
}

/// No broker lists the groups that are stored in an offline partition.
void warn_of_unlisted_groups(KafkaClient& client) {
    // Listing all topics needs no right, and a denial would appear in the audit trail.
    auto metadata = client.metadata(std::nullopt);
    if (!metadata.ok()) return;
    std::erase_if(metadata->topics,
                  [](const Topic& t) { return t.name != metadata::offsets_topic; });
    if (const PartitionErrors offline = offline_partitions(metadata->topics); !offline.empty())
        print_warning("groups may be missing: " + errors_text(offline));
}

struct GroupList {
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto groups, client.retry([&] { return list_groups(client); }));
        warn_of_unlisted_groups(client);
        const auto all = fetch_all_progress(client, groups);
        std::set<std::string> topics;
        for (const auto& [group, progress] : all) topics.merge(progress.topics());
        ASSIGN_OR_RETURN(const OffsetRanges ends, list_ends(client, topics));
        Table table({"GROUP", "STATE", "PROTOCOL", "LAG", "TYPE"});
        auto json = Json::array();
        for (const auto& group : groups) {
            std::optional<GroupLag> lag;
            if (const auto found = all.find(group.group_id); found != all.end())
                lag = kafka_client::group_lag(found->second, ends);
            table.add({group.group_id, text_or_dash(group.group_state),
                       text_or_dash(group.protocol_type), lag ? lag->text() : "unknown",
                       text_or_dash(group.group_type)});
            json.push_back({{"group", group.group_id},
                            {"state", group.group_state},
                            {"protocol_type", group.protocol_type},
                            {"type", group.group_type}});
            // Without commits or members, nothing says which topics the group reads.
            add_lag_fields(json.back(), lag && !lag->partitions.empty() ? &*lag : nullptr);
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

struct GroupDescribe {
    Common common;
    std::vector<std::string> groups;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        auto all = Json::array();
        for (const std::string& group : groups) {
            if (common.format == Format::table && group != groups.front()) std::printf("\n");
            RETURN_IF_ERROR(describe(client, group, all));
        }
        if (common.format == Format::json) print_json(all);
        return base::ok();
    }

    base::Status describe(KafkaClient& client, const std::string& name, Json& all) const {
        ASSIGN_OR_RETURN(const auto group,
                         client.retry([&] { return describe_group(client, name); }));
        const bool shared = group.type == kafka::GroupType::share;
        ASSIGN_OR_RETURN(const auto offsets,
                         client.retry([&] { return fetch_group_offsets(client, name, shared); }));
        const GroupProgress progress{group, offsets};
        ASSIGN_OR_RETURN(const OffsetRanges ends, list_ends(client, progress.topics()));
        const GroupLag lag = kafka_client::group_lag(progress, ends);
        if (common.format == Format::json) all.push_back(group_json(group, lag));
        else print_group(group, lag);
        return base::ok();
    }
};

}  // namespace

void add_group_view(CLI::App& group, Chosen& chosen) {
    add_client_command<GroupList>(group, chosen, "list", "List groups and their lag");

    auto [describe, describe_options] = add_client_command<GroupDescribe>(
        group, chosen, "describe",
        "Show a group's offsets and lag, and what each member waits for");
    describe->add_option("GROUP", describe_options->groups, "Names")->required();
}

}  // namespace cli

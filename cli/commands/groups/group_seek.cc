#include <nlohmann/json.hpp>

#include "cli/cluster/groups.h"
#include "cli/commands/common/offset_changes.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "cli/terminal/shell_quote.h"
#include "common/io/shard.h"

namespace cli {
namespace {

struct GroupSeek {
    Common common;
    std::string group;
    std::vector<std::string> topics;
    OffsetChange change;
    bool shared = false;  // by --share, or because the group is a share group

    base::Status run();

  private:
    /// Returns whether the group exists. Fails if it has members, unless this is a dry run.
    base::Result<bool> check_group(KafkaClient& client);
    base::Result<std::vector<Topic>> selected_topics(KafkaClient& client,
                                                     const TopicOffsets& commits) const;
    void print(const OffsetListing& listing, const TopicOffsets& commits) const;
    void report_limits(const OffsetListing& listing, Position position) const;
};

/// Rejects a Unix time given as an offset, which would make the group skip everything.
base::Status reject_unix_time(const OffsetListing& listing, Position position) {
    if (!position.resembles_unix_time()) return base::ok();
    for (const auto& [partition, found] : listing.resolved)
        if (position.value <= found.range.end) return base::ok();
    const std::string number = std::to_string(position.value);
    return base::invalid("offset " + number + " is beyond the end, and looks like a time\nFor " +
                         "that time: --to @" + number + ". To skip all messages: --to end");
}

base::Status GroupSeek::run() {
    ASSIGN_OR_RETURN(const Position position, Position::parse(change.to, io::wall_clock()));
    if (topics.empty() && (position.kind == Position::Kind::offset || !change.partitions.empty()))
        return base::invalid(
            "an offset or a partition belongs to a topic\nName it: moldau group seek " +
            shell_quoted(group) + " TOPIC --to " + shell_quoted(change.to));
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ASSIGN_OR_RETURN(const bool exists, check_group(client));
    TopicOffsets commits;
    if (exists) {
        ASSIGN_OR_RETURN(const auto offsets,
                         client.retry([&] { return fetch_group_offsets(client, group, shared); }));
        commits = kafka_client::committed_offsets(offsets);
    }
    ASSIGN_OR_RETURN(const auto found, selected_topics(client, commits));
    ASSIGN_OR_RETURN(const OffsetListing listing, change.resolve(client, found, position));
    RETURN_IF_ERROR(reject_unix_time(listing, position));
    if (!change.dry_run) {
        if (!exists && !change.yes && is_interactive()) {
            RETURN_IF_ERROR(confirm("There is no group '" + group + "'. Create it?"));
            ASSIGN_OR_RETURN(client, KafkaClient::connect(common));  // with a new deadline
        }
        const TopicOffsets offsets = first_offsets(listing);
        RETURN_IF_ERROR(
            client.retry([&] { return store_group_offsets(client, group, shared, offsets); }));
    }
    print(listing, commits);
    report_limits(listing, position);
    if (!exists)
        print_warning("there was no group '" + group + "'; it " +
                      (change.dry_run ? "would be created" : "has been created"));
    return change.dry_run ? finish_dry_run(listing) : base::ok();
}

base::Result<bool> GroupSeek::check_group(KafkaClient& client) {
    const auto found = client.retry([&] { return describe_group(client, group); });
    if (absl::IsNotFound(found.status()) && !topics.empty()) return false;
    RETURN_IF_ERROR(found.status());
    if (shared && found->type != kafka::GroupType::share)
        return base::precondition("group '" + group + "' is a " +
                                  std::string(kafka::name(found->type)) +
                                  " group\nLeave out --share, or choose another name.");
    shared = found->type == kafka::GroupType::share;
    if (found->members.empty()) return true;
    const std::string reason =
        "group '" + group + "' has " + counted(std::ssize(found->members), "member");
    if (!change.dry_run)
        return base::precondition("can't reset offsets: " + reason + "\nStop its consumers first.");
    print_warning(reason + "; stop its consumers before the reset");
    return true;
}

base::Result<std::vector<Topic>> GroupSeek::selected_topics(KafkaClient& client,
                                                            const TopicOffsets& commits) const {
    if (!topics.empty()) return find_topics(client, topics);
    ASSIGN_OR_RETURN(auto found, existing_topics(client, topics_of(commits)));
    if (found.empty())
        return base::not_found("group '" + group +
                               "' has no committed offsets\nName a topic: moldau group seek " +
                               shell_quoted(group) + " TOPIC --to " + shell_quoted(change.to));
    return found;
}

void GroupSeek::print(const OffsetListing& listing, const TopicOffsets& commits) const {
    const auto row = [&](const TopicPartition& partition, const Json& offset, const Json& lag) {
        const auto previous = commits.find(partition);
        return Json{{"topic", partition.first},
                    {"partition", partition.second},
                    {"offset", offset},
                    {"previous", previous == commits.end() ? Json() : Json(previous->second)},
                    {"lag", lag}};
    };
    auto rows = Json::array();
    for (const auto& [partition, found] : listing.resolved)
        rows.push_back(row(partition, found.offsets[0], found.range.end - found.offsets[0]));
    for (const auto& [partition, reason] : listing.errors)
        rows.push_back(row(partition, Json(), Json()));
    print_partition_rows(common.format, {"TOPIC", "P", "OFFSET", "PREVIOUS", "LAG"}, rows);
}

void GroupSeek::report_limits(const OffsetListing& listing, Position position) const {
    if (position.kind != Position::Kind::offset) return;
    PartitionErrors limited;
    for (const auto& [partition, found] : listing.resolved) {
        if (position.value > found.range.end)
            limited[partition] =
                "offset " + change.to + " is beyond the end, which is used instead";
        if (position.value < found.range.start)
            limited[partition] = "offset " + change.to + " is deleted; the start is used instead";
    }
    if (!limited.empty()) print_warning(errors_text(limited));
}

}  // namespace

void add_group_seek(CLI::App& group, Chosen& chosen) {
    auto [command, seek] = add_client_command<GroupSeek>(
        group, chosen, "seek", "Reset the offsets of a group without members");
    command->add_option("GROUP", seek->group, "Name")->required();
    command->add_option("TOPIC", seek->topics,
                        "Names (default: all in which the group has committed offsets)");
    command->add_flag("--share", seek->shared, "If the group is new, create a share group");
    add_offset_change_options(*command, seek->change, "Create a new group without a prompt");
}

}  // namespace cli

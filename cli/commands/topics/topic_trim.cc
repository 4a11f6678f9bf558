#include <nlohmann/json.hpp>

#include "cli/cluster/topics.h"
#include "cli/commands/common/offset_changes.h"
#include "cli/links/link_requests.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/io/shard.h"

namespace cli {
namespace {

constexpr const char* kTrimPolicyAdvice =
    "\nOnly topics whose cleanup.policy includes delete can be trimmed.";

struct TopicTrim {
    Common common;
    std::string topic;
    OffsetChange change;

    base::Status run() const;

  private:
    base::Result<OffsetListing> plan() const;
    base::Status approve(const OffsetListing& listing) const;
    void print(const OffsetListing& listing, const PartitionErrors& failed) const;
};

base::Status TopicTrim::run() const {
    ASSIGN_OR_RETURN(const OffsetListing listing, plan());
    if (change.dry_run) {
        print(listing, {});
        return finish_dry_run(listing);
    }
    RETURN_IF_ERROR(approve(listing));
    // Connected after the prompt, which may take longer than --timeout.
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ASSIGN_OR_RETURN(const PartitionErrors failed, delete_records(client, first_offsets(listing)));
    print(listing, failed);
    if (failed.empty()) return base::ok();
    const std::string text = "can't trim " + errors_text(failed);
    if (failed.begin()->second == kafka::name(kafka::ErrorCode::topic_authorization_failed))
        return base::precondition(text + "\nDELETE on this TOPIC is required.");
    if (failed.begin()->second != kafka::name(kafka::ErrorCode::policy_violation))
        return base::precondition(text);
    const auto copies = read_only_copies(client);
    if (!copies.contains(topic)) return base::precondition(text + kTrimPolicyAdvice);
    return base::precondition(text + "\nIt is a read-only copy of the link '" + copies.at(topic) +
                              "'. Trim it at the source, or promote it first.");
}

base::Result<OffsetListing> TopicTrim::plan() const {
    ASSIGN_OR_RETURN(const Position position, Position::parse(change.to, io::wall_clock()));
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ASSIGN_OR_RETURN(const auto topics, find_topics(client, {topic}));
    ASSIGN_OR_RETURN(const auto limits, client.retry([&] { return topic_limits(client, topic); }));
    // A real run sends its request anyway, so that the audit trail records the attempt.
    if (change.dry_run && !limits.may_delete)
        return failure(kafka::ErrorCode::topic_authorization_failed, "trimming needs DELETE",
                       "topic '" + topic + "'");
    if (limits.only_compacted)
        return base::precondition("'" + topic + "' is compacted" + kTrimPolicyAdvice);
    ASSIGN_OR_RETURN(OffsetListing listing, change.resolve(client, topics, position));
    // Don't clamp to the end: another partition's offset or a Unix time would delete everything.
    for (const auto& [partition, found] : listing.resolved)
        if (position.kind == Position::Kind::offset && position.value > found.range.end)
            return base::precondition(
                "offset " + change.to + " is beyond the end of " + partition_text(partition) +
                ", which is " + std::to_string(found.range.end) +
                "\nSelect a partition with --partition, or delete all messages with --to end.");
    return listing;
}

base::Status TopicTrim::approve(const OffsetListing& listing) const {
    if (change.yes) return base::ok();
    int64_t offsets = 0, partitions = 0;
    for (const auto& [partition, found] : listing.resolved) {
        offsets += found.offsets[0] - found.range.start;
        if (found.offsets[0] > found.range.start) ++partitions;
    }
    // Transaction markers and compacted records have offsets too.
    const std::string summary = "up to " + counted(offsets, "message") + " in " +
                                counted(partitions, "partition") + " of '" + topic + "'";
    if (is_interactive()) return confirm("Permanently delete " + summary + "?");
    return base::invalid("this would permanently delete " + summary +
                         "\nTo do so, add --yes. To see the offsets, add --dry-run.");
}

void TopicTrim::print(const OffsetListing& listing, const PartitionErrors& failed) const {
    const auto row = [](const TopicPartition& partition, const ResolvedOffsets* found, bool done) {
        return Json{{"topic", partition.first},
                    {"partition", partition.second},
                    {"start", done ? Json(found->offsets[0]) : Json()},
                    {"previous_start", found != nullptr ? Json(found->range.start) : Json()},
                    {"end", found != nullptr ? Json(found->range.end) : Json()}};
    };
    auto rows = Json::array();
    for (const auto& [partition, found] : listing.resolved)
        rows.push_back(row(partition, &found, !failed.contains(partition)));
    for (const auto& [partition, reason] : listing.errors)
        rows.push_back(row(partition, nullptr, false));
    print_partition_rows(common.format, {"TOPIC", "P", "START", "PREVIOUS", "END"}, rows);
}

}  // namespace

void add_topic_trim(CLI::App& topic, Chosen& chosen) {
    auto [command, trim] = add_client_command<TopicTrim>(
        topic, chosen, "trim", "Permanently delete a topic's messages before a position");
    command->add_option("TOPIC", trim->topic, "Name")->required();
    add_offset_change_options(*command, trim->change, "Delete without a prompt");
}

}  // namespace cli

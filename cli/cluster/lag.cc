#include "cli/cluster/lag.h"

namespace cli {
namespace {

/// Calls `visit` for the entries of one topic.
template <class Value, class Visit>
void visit_topic(const std::map<TopicPartition, Value>& entries, const std::string& topic,
                 Visit visit) {
    for (auto at = entries.lower_bound({topic, 0}); at != entries.end() && at->first.first == topic;
         ++at)
        visit(at->first, at->second);
}

bool is_counted(const PartitionLag& partition) {
    // Without a range or an error, its topic had been deleted before the listing.
    if (!partition.range) return partition.error.empty() || partition.error == was_deleted;
    if (!partition.committed) return partition.range->start >= partition.range->end;
    return *partition.committed <= partition.range->end;
}

}  // namespace

std::optional<int64_t> PartitionLag::lag() const {
    return committed && range ? std::optional(range->end - *committed) : std::nullopt;
}

std::string GroupLag::text() const {
    if (partitions.empty()) return "-";
    if (uncounted == 0) return std::to_string(sum);
    return sum > 0 ? "at least " + std::to_string(sum) : "unknown";
}

GroupLag group_lag(const TopicOffsets& commits, const std::set<std::string>& topics,
                   const OffsetListing& listing) {
    GroupLag out;
    for (const auto& [partition, offset] : commits) out.partitions[partition].committed = offset;
    for (const std::string& topic : topics) {
        visit_topic(listing.resolved, topic, [&](const auto& partition, const auto& found) {
            out.partitions[partition].range = found.range;
        });
        visit_topic(listing.errors, topic, [&](const auto& partition, const auto& error) {
            out.partitions[partition].error = error;
        });
    }
    for (const auto& [name, partition] : out.partitions) {
        if (is_counted(partition)) {
            out.sum += partition.lag().value_or(0);
            continue;
        }
        ++out.uncounted;
        if (partition.committed && !partition.range) out.end_unknown = true;
    }
    return out;
}

}  // namespace cli

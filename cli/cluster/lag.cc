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

void add_ranges(GroupLag& to, const std::set<std::string>& topics, const OffsetListing& listing) {
    for (const std::string& topic : topics) {
        visit_topic(listing.resolved, topic, [&](const auto& partition, const auto& found) {
            to.partitions[partition].range = found.range;
        });
        visit_topic(listing.errors, topic, [&](const auto& partition, const auto& error) {
            to.partitions[partition].error = error;
        });
    }
}

bool is_counted(const PartitionLag& partition) {
    if (partition.lag) return *partition.lag >= 0;
    if (!partition.error.empty()) return partition.error == was_deleted;
    // Without a range or an error, its topic had been deleted before the listing.
    if (!partition.range) return true;
    return !partition.committed && partition.range->start >= partition.range->end;
}

void add_up(GroupLag& group) {
    for (const auto& [name, partition] : group.partitions) {
        if (is_counted(partition)) {
            group.sum += partition.lag.value_or(0);
            continue;
        }
        ++group.uncounted;
        if (partition.committed && !partition.lag) group.end_unknown = true;
    }
}

}  // namespace

std::string GroupLag::text() const {
    if (partitions.empty()) return "-";
    if (uncounted == 0) return std::to_string(sum);
    return sum > 0 ? "at least " + std::to_string(sum) : "unknown";
}

GroupLag group_lag(const TopicOffsets& commits, const std::set<std::string>& topics,
                   const OffsetListing& listing) {
    GroupLag out;
    for (const auto& [partition, offset] : commits) out.partitions[partition].committed = offset;
    add_ranges(out, topics, listing);
    for (auto& [name, partition] : out.partitions)
        if (partition.committed && partition.range)
            partition.lag = partition.range->end - *partition.committed;
    add_up(out);
    return out;
}

GroupLag share_group_lag(const kafka::ShareOffsets& offsets, const std::set<std::string>& topics,
                         const OffsetListing& listing) {
    GroupLag out;
    for (const auto& [name, offset] : offsets) {
        PartitionLag& partition = out.partitions[name];
        partition.committed = offset.start;
        partition.lag = offset.lag;
        partition.blocked_by = offset.blocked_by;
        if (offset.error_code == kafka::ErrorCode::none) continue;
        partition.error = kafka::name(offset.error_code);
        out.end_unknown = true;
    }
    add_ranges(out, topics, listing);
    add_up(out);
    return out;
}

}  // namespace cli

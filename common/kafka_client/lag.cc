#include "common/kafka_client/lag.h"

namespace kafka_client {
namespace {

PartitionLag partition_lag(const GroupOffset& offset, const base::Result<OffsetRange>& range,
                           bool shared) {
    PartitionLag out{.committed = offset.committed, .blocked_by = offset.blocked_by};
    out.error = base::message(range.ok() ? response_error(offset.error_code) : range.status());
    if (range.ok()) out.range = *range;
    // Records beyond a share group's start offset may be complete, as only its coordinator knows.
    if (shared) out.lag = offset.share_lag;
    else if (offset.committed && range.ok()) out.lag = range->end - *offset.committed;
    return out;
}

void add_to_sum(const GroupOffset& offset, const PartitionLag& partition, GroupLag& to) {
    if (partition.lag) {
        if (*partition.lag >= 0) to.sum += *partition.lag;
        else ++to.unknown;
    } else if (offset.committed || offset.error_code != kafka::ErrorCode::none) {
        ++to.unknown;
        to.end_unknown = true;
    } else if (!partition.range || partition.range->start < partition.range->end) {
        ++to.uncommitted;
    }
}

}  // namespace

std::string GroupLag::text() const {
    if (partitions.empty()) return "-";
    if (is_exact()) return std::to_string(sum);
    return sum > 0 ? "at least " + std::to_string(sum) : "unknown";
}

std::set<std::string> GroupProgress::topics() const {
    auto out = topics_of(offsets);
    for (const auto& member : description.members) out.merge(topics_of(member.partitions));
    return out;
}

GroupLag group_lag(const GroupProgress& group, const OffsetRanges& ranges) {
    GroupOffsets offsets = group.offsets;
    for (const std::string& topic : group.topics())
        for (auto at = ranges.lower_bound({topic, 0});
             at != ranges.end() && at->first.first == topic; ++at)
            offsets.try_emplace(at->first);
    const base::Result<OffsetRange> deleted_before_listing = base::not_found("");
    GroupLag out;
    for (const auto& [name, offset] : offsets) {
        const auto found = ranges.find(name);
        const auto& range = found == ranges.end() ? deleted_before_listing : found->second;
        out.partitions[name] = partition_lag(offset, range, group.is_shared());
        if (!absl::IsNotFound(range.status())) add_to_sum(offset, out.partitions[name], out);
    }
    return out;
}

}  // namespace kafka_client

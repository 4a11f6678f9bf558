#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "cli/cluster/offsets.h"
#include "kafka/group_description.h"

// The lag of a group, computed so that an incomplete sum never looks exact. Pure.
namespace cli {

struct PartitionLag {
    std::optional<base::Offset> committed{};  // of a share group: its start offset
    std::optional<OffsetRange> range{};       // empty: see `error`
    std::optional<int64_t> lag{};
    std::string error{};
    std::string blocked_by{};  // of a share group; empty: nothing
};

struct GroupLag {
    std::map<TopicPartition, PartitionLag> partitions;
    int64_t sum = 0;  // a lower bound unless `uncounted` is 0
    /// Partitions that may add to the sum: their lag is unknown, they have records but no committed
    /// offset, or the committed offset is beyond their end.
    int64_t uncounted = 0;
    bool end_unknown = false;  // for a partition with a committed offset

    /// "12", "at least 12", "unknown", or "-" for a group without partitions.
    std::string text() const;
};

/// Covers the partitions in `commits`, and all other partitions of `topics` in `listing`.
GroupLag group_lag(const TopicOffsets& commits, const std::set<std::string>& topics,
                   const OffsetListing& listing);
/// The same for a share group. Its coordinator computes the lag, because records beyond the start
/// offset may be complete.
GroupLag share_group_lag(const kafka::ShareOffsets& offsets, const std::set<std::string>& topics,
                         const OffsetListing& listing);

}  // namespace cli

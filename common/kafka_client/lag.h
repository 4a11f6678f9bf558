#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/kafka/group_description.h"
#include "common/kafka_client/groups.h"

// The lag of a group, computed so that an incomplete sum never looks exact. Pure.
namespace kafka_client {

struct PartitionLag {
    std::optional<base::Offset> committed{};  // of a share group: its start offset
    std::optional<OffsetRange> range{};       // empty: see `error`
    std::optional<int64_t> lag{};
    std::string error{};
    std::string blocked_by{};  // of a share group; empty: nothing

    bool has_deleted_unread() const { return committed && range && *committed < range->start; }
};

struct GroupLag {
    std::map<TopicPartition, PartitionLag> partitions;
    int64_t sum = 0;  // a lower bound unless is_exact()
    /// Partitions whose offset or end can't be read, or whose offset is beyond their end.
    int64_t unknown = 0;
    int64_t uncommitted = 0;   // partitions that may have records, but have no offset
    bool end_unknown = false;  // for a partition that may have an offset

    bool is_exact() const { return unknown + uncommitted == 0; }
    /// "12", "at least 12", "unknown", or "-" for a group without partitions.
    std::string text() const;
};

/// kNotFound: the partition was deleted.
using OffsetRanges = std::map<TopicPartition, base::Result<OffsetRange>>;

struct GroupProgress {
    kafka::GroupDescription description;
    GroupOffsets offsets;

    bool is_shared() const { return description.type == kafka::GroupType::share; }
    /// Those that count for the lag: with offsets, or assigned to a member.
    std::set<std::string> topics() const;
};

/// Covers the partitions with offsets, and all partitions of the group's topics in `ranges`. List
/// those after the offsets, so that no commit is newer than the end.
GroupLag group_lag(const GroupProgress&, const OffsetRanges& ranges);

}  // namespace kafka_client

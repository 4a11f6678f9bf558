#pragma once
#include <algorithm>
#include <iterator>
#include <vector>

#include "common/base/ids.h"

namespace groups {

/// Partitions in ascending order, without duplicates.
using PartitionSet = std::vector<base::TopicPartition>;

/// Sorts the values and removes duplicates.
template <class T>
std::vector<T> sorted_set(std::vector<T> values) {
    std::sort(values.begin(), values.end());
    values.erase(std::unique(values.begin(), values.end()), values.end());
    return values;
}

inline bool has(const PartitionSet& set, const base::TopicPartition& partition) {
    return std::binary_search(set.begin(), set.end(), partition);
}

/// Converts to the form of messages and records: entries with `topic_id` and `partitions`.
template <class Entry>
std::vector<Entry> by_topic(const PartitionSet& set) {
    std::vector<Entry> entries;
    for (const auto& [topic, index] : set) {
        if (entries.empty() || entries.back().topic_id != topic)
            entries.emplace_back().topic_id = topic;
        entries.back().partitions.push_back(index);
    }
    return entries;
}

/// The inverse of by_topic(). The entries may be in any order.
template <class Entry>
PartitionSet partition_set(const std::vector<Entry>& entries) {
    PartitionSet set;
    for (const auto& entry : entries)
        for (const auto index : entry.partitions) set.push_back({entry.topic_id, index});
    return sorted_set(std::move(set));
}

}  // namespace groups

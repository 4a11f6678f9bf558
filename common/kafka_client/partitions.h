#pragma once
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/ids.h"

namespace kafka_client {

using TopicPartition = std::pair<std::string, base::PartitionIndex>;
using TopicOffsets = std::map<TopicPartition, base::Offset>;

/// The offsets that a consumer can read in a partition: from `start` up to, not including, `end`.
struct OffsetRange {
    base::Offset start = 0;
    base::Offset end = 0;
};

/// The topics in a set of partitions, or in a map's keys.
template <class Partitions>
std::set<std::string> topics_of(const Partitions& partitions) {
    std::set<std::string> out;
    for (const auto& entry : partitions) {
        if constexpr (requires { typename Partitions::mapped_type; }) out.insert(entry.first.first);
        else out.insert(entry.first);
    }
    return out;
}

}  // namespace kafka_client

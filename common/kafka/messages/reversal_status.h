// Moldau's own fields of DescribeLogDirs, with which `moldau link reverse` plans and reports.
#pragma once
#include <cstdint>
#include <vector>

#include "common/base/ids.h"

namespace kafka {

/// Far above the tags that Kafka assigns.
inline constexpr uint32_t reversal_tag = 10'000;

/// A partition whose records from `offset` on would be set aside.
struct ReversalQuery {
    base::Uuid topic_id;
    int32_t partition_index = 0;
    int64_t offset = 0;

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partition_index", m.partition_index);
        f("offset", m.offset);
    }
    bool operator==(const ReversalQuery&) const = default;
};

struct ReplicaReversal {
    base::Uuid topic_id;
    int32_t partition_index = 0;
    bool compacted = false;  // a reversal may drop the whole log, and copy it again
    bool done = false;       // it is a copy, and has nothing left to truncate
    int64_t bytes = 0;       // until it is done: the maximum size of the set-aside file
    /// The file of the reversal, if this process wrote one.
    int64_t first_offset = -1;
    int64_t records = 0;
    bool complete = true;  // false: some batches were corrupt

    static void fields(auto& m, auto& f) {
        f("topic_id", m.topic_id);
        f("partition_index", m.partition_index);
        f("compacted", m.compacted);
        f("done", m.done);
        f("bytes", m.bytes);
        f("first_offset", m.first_offset);
        f("records", m.records);
        f("complete", m.complete);
    }
    bool operator==(const ReplicaReversal&) const = default;
};

struct LogDirReversal {
    int64_t free_bytes = -1;  // for set-aside records; -1: not requested, or an older release
    std::vector<ReplicaReversal> replicas = {};  // those that are online

    static void fields(auto& m, auto& f) {
        f("free_bytes", m.free_bytes);
        f("replicas", m.replicas);
    }
    bool operator==(const LogDirReversal&) const = default;
};

}  // namespace kafka

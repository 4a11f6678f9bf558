#pragma once
#include <cstdint>
#include <functional>

#include "common/base/ids.h"

namespace replication::set_aside {

/// The limits of each log directory's archive.
struct Options {
    uint64_t max_bytes = uint64_t{1} << 30;  // log.set.aside.bytes
    int64_t retention_ms = -1;               // log.set.aside.ms; -1: unlimited
    /// Whether the metadata has this topic. Called on the blocking pool.
    std::function<bool(const base::TopicId&)> topic_exists = [](const auto&) { return true; };
};

struct Stats {
    uint64_t bytes = 0;
    int64_t committed_records = 0;  // see Header
};

}  // namespace replication::set_aside

#pragma once
#include <cstddef>
#include <vector>

#include "common/base/ids.h"

namespace metadata {

/// A summary of a replica's log, reported to the controller while the partition has no leader.
struct LogReport {
    /// The end offset of one leader epoch.
    struct Epoch {
        base::LeaderEpoch epoch = -1;
        base::Offset end = 0;

        bool operator==(const Epoch&) const = default;
    };
    static constexpr size_t kMaxEpochs = 16;

    base::BrokerId broker{-1};
    base::Offset start = 0;
    /// The synced end offset, or the log end offset with write.caching.
    base::Offset end = 0;
    /// The newest epochs that have records below `end`, newest first.
    std::vector<Epoch> epochs = {};
    /// Recovery found no sign that synced records are missing.
    bool intact = true;
    /// The replica syncs records before it acknowledges them: write.caching is off.
    bool durable = true;

    base::LeaderEpoch last_epoch() const { return epochs.empty() ? -1 : epochs.front().epoch; }
    bool operator==(const LogReport&) const = default;
};

}  // namespace metadata

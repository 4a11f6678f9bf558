#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "services/share/partition/events.h"

namespace share::sim {

/// The committed log of the topic partition.
struct Topic {
    static constexpr int64_t max_batch_records = 6;

    /// Control batches, aborted transactions and compacted gaps are not deliverable.
    void append(int64_t records, bool deliverable) {
        batches.insert(batches.end(), static_cast<size_t>(records),
                       LogBatch{end() + records - 1, deliverable});
    }
    base::Offset end() const { return std::ssize(batches); }
    const LogBatch& batch_of(base::Offset offset) const {
        return batches.at(static_cast<size_t>(offset));
    }

    base::Offset start = 0;
    std::vector<LogBatch> batches;  // by offset
};

}  // namespace share::sim

#pragma once
#include <cstddef>
#include <limits>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/records/batch.h"
#include "storage/aborted.h"
#include "storage/producers.h"

namespace storage {

/// Transactions whose markers may not be replicated yet. Until a marker is, a new leader could lack
/// it, so the transaction's outcome must not be exposed. Pure.
class UnreplicatedMarkers {
  public:
    struct Entry {
        base::Offset first = 0;  // of the transaction's records
        base::Offset marker = 0;
        bool operator==(const Entry&) const = default;
    };
    /// Above this size the older half is merged in pairs, each held until its later marker.
    static constexpr size_t max_entries = 4096;

    UnreplicatedMarkers() = default;
    explicit UnreplicatedMarkers(std::vector<Entry> entries) : entries_(std::move(entries)) {}

    /// The marker must follow all earlier ones.
    void add(const Entry&);
    /// Drops the entries whose markers are below the high watermark.
    void replicated_to(base::Offset high_watermark);
    /// The first offset of the oldest transaction whose marker is at or above `high_watermark`, or
    /// the maximum offset if there is none. `high_watermark` must not be lower than in the last
    /// call of replicated_to().
    base::Offset first(base::Offset high_watermark) const;

    /// Only the entries that first() can return, so first offsets increase with the markers.
    const std::vector<Entry>& entries() const { return entries_; }
    static bool valid(const std::vector<Entry>&);

  private:
    std::vector<Entry> entries_;
};

/// A log's completed transactions. Open ones are tracked in Producers.
struct EndedTransactions {
    UnreplicatedMarkers unreplicated;
    AbortedIndex aborted;
};

/// Updates the producer state for a batch that is in the log and has its offsets. Ignores batches
/// without a producer id. The header is sufficient, except that a marker must be complete.
void record_batch(Producers&, EndedTransactions&, const kafka::BatchView&, base::TimestampMs now);

}  // namespace storage

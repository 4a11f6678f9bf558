#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "common/kafka/errors.h"
#include "services/share/partition/events.h"
#include "storage/log.h"
#include "storage/scan.h"

namespace replication {
class Partition;
}

namespace share {

/// Whole batches from the log or the tier; none while they are being downloaded.
kafka::Outcome<storage::LogRead> read_stored(const replication::Partition&, base::Offset from,
                                             uint32_t max_bytes);

/// The aborted transactions of a range of offsets below the last stable offset.
class AbortedWindow {
  public:
    AbortedWindow() = default;
    AbortedWindow(base::Offset from, base::Offset to, std::vector<storage::AbortedTransaction>);

    bool covers(base::Offset offset) const { return from_ <= offset && offset < to_; }
    bool is_aborted(base::ProducerId, base::Offset) const;

  private:
    base::Offset from_ = 0;
    base::Offset to_ = 0;
    std::vector<storage::AbortedTransaction> transactions_;  // by producer, then marker
};

/// Finds the aborted transactions of [from, to).
struct AbortedLookup {
    base::Offset from = 0;
    base::Offset to = 0;
    storage::AbortedSearch search;

    base::Result<AbortedWindow> run() &&;
};

/// Reads batch headers for one SharePartition::acquire(), and collects the file ranges to send.
/// Record bytes are not read.
class BatchReader {
  public:
    /// It looks up this much of the log at a time.
    static constexpr uint32_t scan_bytes = 1 << 20;

    struct Limits {
        uint32_t max_bytes = 0;
        bool at_least_one = true;  // the first batch may exceed max_bytes
        bool committed = false;
    };

    BatchReader(const replication::Partition&, const Limits&, AbortedWindow&);

    /// See ReadBatch.
    std::optional<LogBatch> read(base::Offset);

    std::vector<storage::FileSlice> slices;
    uint32_t bytes = 0;
    /// The reason why read() returned nullopt, if it was one of these:
    std::optional<kafka::Error> error;
    std::optional<AbortedLookup> blocking_lookup;  // its result belongs in the AbortedWindow

  private:
    /// Moves to the batch that contains the offset. Null after an error.
    const storage::Scan* seek(base::Offset);
    bool load_aborted(base::Offset);
    bool continues_slices(const storage::Scan&) const;
    void add_to_slices(const storage::Scan&);

    const replication::Partition& partition_;
    const Limits limits_;
    const base::Offset end_;
    AbortedWindow& aborted_;
    storage::FileSlice scanned_;
    std::optional<storage::Scan> scan_;
    size_t skipped_ = 0;
};

}  // namespace share

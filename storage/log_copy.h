#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/records/batch.h"
#include "storage/aborted.h"

namespace storage {

class PartitionLog;
class Producers;

/// The coordinator epoch in the abort markers that a copy writes itself. No coordinator has it.
inline constexpr int32_t copy_coordinator_epoch = -2;

/// Where the next fetch from the source begins.
struct CopyPosition {
    /// The log end, or the offset before it while the last batch is yet to be compared.
    base::Offset offset = 0;
    /// The source's leader epoch of the batch before `offset`; -1: unknown.
    base::LeaderEpoch source_epoch = -1;

    bool operator==(const CopyPosition&) const = default;
};

/// Whether the offsets between the log end and what is appended had records that were not copied.
/// If so, open transactions are aborted, as their markers may have been among them.
enum class Missed : bool { no, yes };

struct CopyError {
    enum class Kind : uint8_t {
        corrupt,      // a wrong checksum, size or offset
        old_format,   // message format 0 or 1
        diverged,     // the source has other records than this log
        unavailable,  // the log can't be appended to now; retry later
    };
    Kind kind = Kind::unavailable;
    base::Offset offset = -1;
    std::string message;
};

/// The batches before an error are appended.
struct CopyResult {
    uint64_t bytes = 0;  // by which the log grew
    std::optional<CopyError> error = {};
};

struct CopyEnd {
    /// After the last copied record. The abort markers follow.
    base::Offset offset = 0;
    std::vector<AbortedTransaction> aborted;  // sorted by first offset
};

/// The leader epochs at which a partition last changed between a copy and a writable one. Each
/// change begins a new epoch, so a replica knows of it before it gets any later record.
struct CopyEpochs {
    /// Producers of earlier epochs are the source's, whose ids may clash with this cluster's.
    base::LeaderEpoch promotion = -1;
    /// Records of earlier epochs at or past `reversal_offset` are not in the new source's log.
    base::LeaderEpoch reversal = -1;
    base::Offset reversal_offset = 0;

    bool operator==(const CopyEpochs&) const = default;
};

/// The part of a log that copies a partition of another cluster: docs/storage-format.md#copies.
/// Only a leader appends, in its own epoch. Followers replicate a copy like any other log.
class LogCopy {
  public:
    explicit LogCopy(PartitionLog& log) : log_(log) {}

    /// The source's epochs are not stored. A new leader fetches the last batch again, and append()
    /// compares it and learns its epoch.
    CopyPosition position(base::LeaderEpoch) const;
    /// Makes the next fetch compare the last batch again.
    void recheck() { checked_.reset(); }

    /// Appends the batches of a fetch response unchanged, except for the leader epoch, which is
    /// overwritten in place: after an error, fetch again. Fills gaps with empty batches, compares
    /// batches that the log already has, and ignores an incomplete one at the end.
    CopyResult append(base::MutableView batches, Missed, base::LeaderEpoch, base::TimestampMs now);
    /// Moves the log end to `end`, which must not lie inside a batch of the source.
    CopyResult extend(base::Offset end, Missed, base::LeaderEpoch, base::TimestampMs now);
    /// Aborts all open transactions. Repeating it, also on another replica, gives the same result.
    base::Result<CopyEnd> finish(base::LeaderEpoch, base::TimestampMs now);

    /// Must be called before the log leads or follows in one of these epochs.
    base::Status set_epochs(const CopyEpochs&);
    /// A truncation that must precede leading or following.
    struct Cut {
        base::Offset to = 0;
        bool restart = false;  // as Log::restart_at; otherwise as Log::truncate_to
    };
    std::optional<Cut> reversal_cut() const;
    /// Whether a reversal at this offset may drop the whole log, now or after the next roll.
    bool may_be_compacted_past(base::Offset) const;

  private:
    friend class PartitionLog;

    /// The log up to `end` matches the source, as this replica found while leading in `epoch`.
    struct Checked {
        base::LeaderEpoch epoch = -1;
        base::Offset end = 0;
        base::LeaderEpoch source_epoch = -1;
    };
    class Appender;

    // Called by the log:

    /// Before the batch is recorded in `producers`.
    void before_batch(Producers& producers, const kafka::BatchView& batch) const {
        if (promotion_ >= 0) forget_if_promoted(producers, batch);
    }
    /// After a leader has begun its epoch.
    base::Status begin_epoch(base::LeaderEpoch);
    /// Before each write to the store.
    void add_rows(WriteBatch&);

    void forget_if_promoted(Producers&, const kafka::BatchView&) const;
    base::Status rebuild_producers();
    /// Appends abort markers, but none at or past `limit`.
    base::Status abort_open(base::Offset limit, base::LeaderEpoch, base::TimestampMs now);

    PartitionLog& log_;
    std::optional<Checked> checked_;
    CopyEpochs epochs_;
    base::LeaderEpoch promotion_ = -1;        // -1 also once it has been reversed
    base::LeaderEpoch stored_reversal_ = -1;  // of the row: the log has been cut for it
};

}  // namespace storage

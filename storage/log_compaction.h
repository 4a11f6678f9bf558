#pragma once
#include <algorithm>
#include <cstdint>
#include <memory>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "storage/cleaner/plan.h"
#include "storage/cleaner/settled.h"

namespace storage {

class PartitionLog;
struct Recovered;
class WriteBatch;

namespace cleaner {
struct Source;
struct Copy;
class Pass;
class Swap;
struct SwapGuard;
}  // namespace cleaner

/// Tombstones and markers that were removed since the log was opened. A reader that has seen the
/// records before them never learns that those were deleted or aborted.
struct Forgotten {
    uint64_t times = 0;      // how often segments were replaced by ones that may lack some
    base::Offset below = 0;  // all of them were below this offset
};

/// A log's side of compaction: how far it is compacted, the input of a pass, and how the copies of
/// a pass replace segments. cleaner/pass.h shows the order of the calls. Part of its Log, and used
/// on the same shard.
class LogCompaction {
  public:
    LogCompaction(const LogCompaction&) = delete;
    LogCompaction& operator=(const LogCompaction&) = delete;

    /// The part of the log to compact. A log is not due while it is damaged or moving.
    cleaner::Dirty find_dirty(base::Offset high_watermark, base::TimestampMs now) const;
    cleaner::Source source(base::Offset high_watermark) const;
    /// Begins to replace segments with their copy. Until end_swap() the log deletes no segments and
    /// can't be truncated: kResourceExhausted. kFailedPrecondition if the segments are gone. After
    /// any error the copy is discarded.
    base::Result<cleaner::Swap> begin_swap(cleaner::Copy);
    /// `outcome` is the result of Swap::run().
    base::Status end_swap(cleaner::Swap, const base::Status& outcome);
    /// Stores that a pass has cleaned everything below its end, and that its copies are installed.
    /// kFailedPrecondition if the pass is no longer current.
    base::Status finish(const cleaner::Pass&);
    /// False if finish() would reject the pass, which can then be abandoned.
    bool is_current(const cleaner::Pass&) const;

    /// The log is compacted below this offset; 0: nothing is known.
    base::Offset cleaned() const { return cleaned_; }
    bool is_or_was_enabled() const;
    /// Updated by each swap, before the pass ends.
    const Forgotten& forgotten() const { return forgotten_; }
    /// Call periodically with the offset that all replicas have compacted to: see cleaner::Settled.
    base::Status settle(base::Offset all, base::TimestampMs now);
    /// Below this offset all replicas had compacted their logs, and any of them may have removed
    /// tombstones and markers: the highest settled offset that this log knows of. It lies past the
    /// log end offset while a new replica catches up.
    base::Offset purged() const { return std::max(purged_, settled_.offset()); }
    /// Adopts the purged offset of another replica, before any of its records are appended. Syncs
    /// the store if the offset is higher.
    base::Status raise_purged(base::Offset);

  private:
    friend class PartitionLog;
    friend class LogMove;
    friend class LogRepair;

    // For the log and its repair.

    /// The log must have its segments already.
    LogCompaction(PartitionLog&, const Recovered&);
    /// Waits for a running swap, and prevents one that has not started.
    void close();
    bool swapping() const { return swap_ != nullptr; }
    base::Offset settled() const { return settled_.offset(); }
    base::Offset reported_purged() const { return purged_; }
    /// Other records may be appended from `end` on, so what was known of that range is dropped.
    void truncate(base::Offset end, WriteBatch&);
    void set_purged(base::Offset, WriteBatch&);
    /// Passes that began earlier are no longer current.
    void invalidate_passes() { term_ = next_term(); }
    /// The whole log counts as dirty again.
    void reset_cleaned();
    void forget_below(base::Offset);

    // For this class only.

    static uint64_t next_term();
    cleaner::LogFacts facts(base::Offset high_watermark) const;
    /// Whether the segments from `first` on are still those that a copy was made of.
    bool has_sources(const cleaner::Copy&, size_t first) const;
    base::Status store_before_swap(const cleaner::Copy&);

    PartitionLog& log_;
    base::Offset cleaned_;
    Forgotten forgotten_;
    uint64_t term_ = next_term();  // a pass from an earlier term is rejected
    cleaner::Settled settled_;
    base::Offset purged_;                       // as other replicas reported it
    std::shared_ptr<cleaner::SwapGuard> swap_;  // of the swap in progress; null: none
};

}  // namespace storage

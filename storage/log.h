#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/disk.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/batch_bytes.h"
#include "common/kafka/records/markers.h"
#include "storage/aborted.h"
#include "storage/config.h"
#include "storage/log_compaction.h"
#include "storage/log_copy.h"
#include "storage/log_repair.h"
#include "storage/producers.h"
#include "storage/store/store.h"

namespace io {
class Shards;
}

namespace storage {

class Journal;
struct JournalLease;
class LogMove;
class ReadAhead;

/// A range of a segment file: record batches exactly as they go to a client.
/// If retention removes the segment meanwhile, it stays readable unless descriptors are scarce.
struct FileSlice {
    std::shared_ptr<const io::File> file;
    uint64_t position = 0;
    uint32_t size = 0;
};

struct LogRead {
    std::vector<FileSlice> slices;  // whole batches, in offset order; empty: nothing to read
    base::Offset next = 0;          // the offset after the last batch in `slices`
    uint32_t bytes = 0;
    /// The batch that holds the offset asked for surely has a record there or later. False: what
    /// compaction has left of it may have none; see Log::find_record().
    bool has_record = false;
    /// False: every batch in `slices` has records. See empty_batches.h.
    bool may_have_empty_batches = false;
};

/// Where whoever wants records reads on.
struct NextRecord {
    base::Offset from = 0;
    bool found = false;  // that read gives one

    bool operator==(const NextRecord&) const = default;
};

struct Appended {
    base::Offset first = 0;
    base::Offset last = 0;
    base::TimestampMs log_append_time = -1;  // -1 unless the batch has LogAppendTime
    bool duplicate = false;  // a retry of what is there already; nothing was written
};

/// Everything that must reach the disk before `end` may be called synced. Carried out on a thread
/// that may block, by run(); then handed back to Log::synced on the log's shard.
class Sync {
  public:
    base::Status run() { return run_all({this, 1}); }
    base::Offset end() const { return end_; }

  private:
    friend class PartitionLog;
    friend class VolumeSync;
    friend class NewLogsSync;
    friend class Journal;

    /// What the journal can take instead of all the rest: the end of one file, which is there.
    struct Tail {
        base::TopicPartition id;
        std::shared_ptr<JournalLease> standing;
        std::shared_ptr<const io::File> file;
        base::Offset segment = 0;
        uint64_t from = 0;
        uint64_t to = 0;
        base::Bytes bytes = {};  // if the log has kept them; else they are in the file

        uint64_t size() const { return to - from; }
    };

    /// Syncs a directory that several of them share only once.
    static base::Status run_all(std::span<const Sync>);
    /// Stores durably that the directories of these new logs are on disk. They share one store.
    static base::Status sync_rows(std::span<const Sync>);

    std::vector<std::shared_ptr<io::File>> files_;
    std::vector<std::string> directories_;
    io::Disk* disk_ = nullptr;
    Store* store_ = nullptr;  // set: the row that says that the log is there is not synced yet
    base::TopicPartition id_;
    base::Offset end_ = 0;
    uint64_t truncations_ = 0;  // of the log when this was taken: what was cut since is not synced
    std::optional<Tail> tail_;
    bool foreign_volume_ = false;  // see Log::Place
    uint64_t frame_ = 0;  // of the journal that has the tail; 0: it is on disk in the segments
};

/// What must reach the disk before the log's start is durable, and before the segments below it may
/// be removed. It runs on a thread that may block, and then goes to Log::start_synced().
class StartSync {
  public:
    base::Status run() const;

  private:
    friend class PartitionLog;

    io::Disk* disk_ = nullptr;
    Store* store_ = nullptr;
    std::string directory_;  // empty if no segment waits for its removal
    base::Offset start_ = 0;
    base::Offset removable_ = 0;
    uint64_t truncations_ = 0;
};

struct TimestampOffset {
    base::TimestampMs timestamp = -1;
    base::Offset offset = -1;
    base::LeaderEpoch epoch = -1;
};

/// The search for a timestamp in one batch. It may run on any thread.
struct TimestampSearch {
    FileSlice batch;
    base::TimestampMs target = -1;
    base::Offset start = 0;
    base::Offset limit = 0;

    static constexpr size_t max_inline_bytes = size_t{4} << 20;
    /// More than the largest batch that is ever accepted could decompress to.
    static constexpr size_t max_bytes = size_t{1} << 30;
    /// kResourceExhausted if the records decompress to more than `max_record_bytes`.
    base::Result<std::optional<TimestampOffset>> run(size_t max_record_bytes = max_bytes) const;
    /// Returns the largest timestamp from `start` to `limit`, or `target` if that is larger.
    base::Result<base::TimestampMs> largest() const;
};
/// Searches that would take too long for a shard. The first that finds a record has the answer.
using PostponedSearches = std::vector<TimestampSearch>;

/// Where a leader epoch ends in this log (KIP-101): see Log::end_of_epoch.
struct EpochEnd {
    base::LeaderEpoch epoch = -1;
    base::Offset end = -1;
};

/// What open() had to do beyond reading its rows.
struct RecoveryReport {
    uint64_t checked_bytes = 0;   // past the recovery point, found whole
    uint64_t cut_bytes = 0;       // past the recovery point, torn or unreadable: gone
    size_t dropped_segments = 0;  // whole files among those
    size_t rebuilt_indexes = 0;   // of segments below the recovery point
    size_t damaged_segments = 0;  // below the recovery point
};

/// One partition's records: append-only segments of Kafka record batches, byte for byte, with
/// sparse indexes by offset and by time beside each. One owner, no locks.
///
/// Errors: kDataLoss for damage below the recovery point (nothing is cut off then; what is inside
/// a closed segment is refused until it is repaired, for any other the partition goes offline),
/// kResourceExhausted when the disk is full or too few descriptors are left (nothing is changed
/// then, and it may go well later), kUnavailable once a write or sync has failed: from then on
/// nothing is accepted.
class Log {
  public:
    struct Place {
        std::string directory;     // of this partition; made when the first record comes
        base::TopicPartition id;   // keys of its rows in `store`
        io::Disk* disk = nullptr;  // both outlive the log
        Store* store = nullptr;
        std::string name = {};  // of the partition, like orders-3; empty: not known
        /// Of the log directory; outlives the log. Null: there is none.
        Journal* journal = nullptr;
        /// Whatever the last process left there and in `store` is on disk, and nothing was changed
        /// since: open() need not sync it once more.
        bool synced = false;
        /// Set by open(): a link or mount puts the log on another file system than its log
        /// directory. A sync of that one does not cover it, so the log syncs its own files.
        bool foreign_volume = false;
        /// For work that grows with the number of producers. Null: it is done in the call.
        io::Shards* threads = nullptr;

        /// What messages call it.
        const std::string& label() const { return name.empty() ? directory : name; }
    };
    /// Opens it, or plans a new one, which leaves nothing on disk before the first record comes.
    /// Reads only what lies past the stored recovery point: that tail is checked
    /// batch by batch and cut at the first that is torn or fails its checksum.
    static base::Result<std::unique_ptr<Log>> open(Place, const LogConfig&, base::TimestampMs now);
    virtual ~Log() = default;

    /// Appends one validated batch as leader: checks the producer's sequence, writes offset and
    /// leader epoch into the header in place, and writes these bytes to the segment.
    /// Errors of the producer's: 45, 47, 48; 10 or 18 by size; 56 for the disk's.
    virtual kafka::Outcome<Appended> append(const kafka::BatchBytes&, base::LeaderEpoch,
                                            base::TimestampMs now,
                                            Sequences = Sequences::checked) = 0;
    /// Appends batches that a leader has numbered, as they are. Stops before a batch whose epoch
    /// exceeds `at_most` (KAFKA-18723).
    virtual base::Status append_replicated(base::View batches, base::LeaderEpoch at_most,
                                           base::TimestampMs now) = 0;

    /// Whole batches from the one that holds `from`, below `limit`, up to `max_bytes`; with
    /// `at_least_one`, the first batch comes even if it is larger.
    /// `from` must lie in [start, end]; kafka error 1 is the caller's to give.
    virtual base::Result<LogRead> read(base::Offset from, base::Offset limit, uint32_t max_bytes,
                                       bool at_least_one) const = 0;
    /// Adds what read() would have to wait for the disk for. Does nothing for an offset outside
    /// the log.
    virtual void plan_read(base::Offset from, uint32_t max_bytes, ReadAhead&) const = 0;
    /// Passes over the batches without a record at or past `from`, which compaction has left. Where
    /// no batch below `limit` has one, it stops at the last, which tells readers how far they are;
    /// and at damage, which is for a read there to report. Arguments as of read().
    virtual NextRecord find_record(base::Offset from, base::Offset limit) const = 0;

    /// Offset of the oldest record that may be read; of the next record to be appended; and up to
    /// where everything survives power loss (start <= synced <= end but for a moment after
    /// start moves).
    virtual base::Offset start() const = 0;
    virtual base::Offset end() const = 0;
    virtual base::Offset synced() const = 0;
    virtual base::LeaderEpoch last_epoch() const = 0;  // -1: empty lineage
    virtual uint64_t size_bytes() const = 0;

    /// What it takes to sync up to end(); nothing if all is synced. One may be out at a time.
    virtual std::optional<Sync> take_sync() = 0;
    /// The outcome of run(). An error fences the log: never retried. But kResourceExhausted says
    /// that it could not be begun for want of a descriptor: take_sync() gives it again.
    virtual void synced(const Sync&, const base::Status&) = 0;
    /// Fenced by a failed write or sync, and why.
    virtual const base::Status& health() const = 0;
    /// Whether this log may have lost records that it had synced, through damage or missing files.
    /// A crash or a power loss alone never causes it. Stays set across restarts.
    virtual bool incomplete() const = 0;
    /// Clears incomplete(), once the replica is in the ISR again. If it was set, this syncs the
    /// store, and a failure fences the log.
    virtual void mark_complete() = 0;

    /// Removes everything at and past `offset` (a follower that parted from its leader).
    virtual base::Status truncate_to(base::Offset offset) = 0;
    /// Drops everything and begins anew at `offset`.
    virtual base::Status restart_at(base::Offset offset) = 0;
    /// Moves the start (DeleteRecords); whole segments below it are removed by retention.
    virtual base::Status advance_start(base::Offset offset) = 0;
    /// Moves the start too, but leaves the sync to take_start_sync(). It waits for the disk only
    /// if `offset` is past synced().
    virtual base::Status advance_start_unsynced(base::Offset offset) = 0;
    /// After a power loss the log starts here at the earliest.
    virtual base::Offset synced_start() const = 0;
    /// Up to this limit, remove_deleted() does not wait for the disk.
    virtual base::Offset removable() const = 0;
    /// Returns nothing unless a sync would raise synced_start() or removable().
    virtual std::optional<StartSync> take_start_sync() = 0;
    /// An I/O error fences the log. After any other error take_start_sync() returns the sync again.
    virtual void start_synced(const StartSync&, const base::Status&) = 0;
    /// Notes that this leader begins at end(), even if it never appends. A promoted copy
    /// forgets its source's producers, and first aborts any transaction that they have left open.
    virtual base::Status begin_epoch(base::LeaderEpoch) = 0;
    /// KIP-101. Epoch -1: unknown (above all, or no lineage).
    virtual EpochEnd end_of_epoch(base::LeaderEpoch) const = 0;

    /// First record with a timestamp at or past `target`, below `limit`. With `postponed`, large
    /// batches are left to the caller, and the result counts only if none of them has a record.
    virtual base::Result<std::optional<TimestampOffset>> find_timestamp(
        base::TimestampMs target, base::Offset limit,
        PostponedSearches* postponed = nullptr) const = 0;
    /// The same for the record with the largest timestamp below `limit` (ListOffsets -3).
    virtual base::Result<std::optional<TimestampOffset>> max_timestamp(
        base::Offset limit, PostponedSearches* postponed = nullptr) const = 0;

    /// Removes segments that retention by time, by size or by log start no longer wants, none at or
    /// past `limit` (the high watermark). Returns how many went. `now`, here and of maintain(),
    /// decides what can't be undone: see io::trusted_clock.
    virtual base::Result<size_t> apply_retention(base::Offset limit, base::TimestampMs now) = 0;
    /// Only moves the start past those segments, as advance_start_unsynced() does.
    virtual base::Status expire(base::Offset limit, base::TimestampMs now) = 0;
    /// Removes the segments that lie below the log start, and end at `limit` at the latest.
    virtual base::Result<size_t> remove_deleted(base::Offset limit, base::TimestampMs now) = 0;
    /// The end of the oldest segment if retention would remove it at a `limit` that high; else -1.
    virtual base::Offset expired_segment_end(base::TimestampMs now) const = 0;
    /// The next maintain() deletes the files of removed segments, despite file.delete.delay.ms.
    virtual void skip_delete_delay() = 0;
    /// Closes the active segment, unless it is empty.
    virtual base::Status roll(base::TimestampMs now) = 0;
    /// Rolls by time if due, and forgets expired producers. Every few seconds.
    virtual base::Status maintain(base::TimestampMs now) = 0;
    /// Stores recovery point (= synced), start and high watermark. After syncs, now and then.
    virtual base::Status checkpoint(base::Offset high_watermark) = 0;
    /// As stored last; 0 if never.
    virtual base::Offset stored_high_watermark() const = 0;
    virtual void set_config(const LogConfig&) = 0;
    virtual const Producers& producers() const = 0;

    // Transactions. A producer's open one is in producers(). It begins with its first transactional
    // batch, and a marker ends it; followers take both as their leader wrote them. Committed
    // records are for readers once they lie below last_stable_offset(); among them may be aborted
    // ones.

    /// Appends a marker as leader. Refused for the epoch of the producer or of the coordinator: see
    /// Producers::refuse. One that comes once more is written once more, and changes nothing.
    virtual kafka::Outcome<Appended> append_marker(const kafka::TransactionMarker&,
                                                   int16_t transaction_version, base::LeaderEpoch,
                                                   base::TimestampMs now) = 0;
    /// Below it the outcome of every transaction is known and replicated. Never above
    /// `high_watermark`, which must not be lower than checkpoint() heard last.
    virtual base::Offset last_stable_offset(base::Offset high_watermark) const = 0;
    /// The aborted transactions with records or a marker in [from, to), where `from` is not below
    /// start() and `to` not above the last stable offset.
    virtual AbortedSearch aborted(base::Offset from, base::Offset to) const = 0;

    /// Finding damaged segments and replacing them.
    virtual LogRepair& repair() = 0;
    virtual const LogRepair& repair() const = 0;
    /// Replacing segments with their compacted copies.
    virtual LogCompaction& compaction() = 0;
    virtual const LogCompaction& compaction() const = 0;
    /// Moving to another log directory.
    virtual LogMove& move() = 0;
    /// Copying a partition of another cluster.
    virtual LogCopy& copy() = 0;
    virtual const LogCopy& copy() const = 0;

    /// Clean shutdown: syncs all records, stores a producer snapshot and the recovery point. These
    /// rows survive power loss from the next synced write to the store on, whoever makes it:
    /// before, the next open() only has more to read. If a sync is still out, the next open()
    /// checks once more what came after the one before.
    virtual base::Status close(base::Offset high_watermark) = 0;

    const RecoveryReport& recovery() const { return recovery_; }
    /// What messages call this log.
    virtual const std::string& name() const = 0;

  protected:
    RecoveryReport recovery_;
};

}  // namespace storage

#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/checkpoint.h"
#include "storage/large_snapshots.h"
#include "storage/log.h"
#include "storage/log_move.h"
#include "storage/recovery.h"
#include "storage/retention.h"
#include "storage/segment_list.h"

namespace storage {

/// The Log of a directory of segment files. Lineage and producer state follow every append; what
/// was synced is known up to `mark_`, which checkpoints store and recovery trusts.
class PartitionLog final : public Log {
  public:
    PartitionLog(Place, const LogConfig&, Recovered);
    ~PartitionLog() override;

    kafka::Outcome<Appended> append(const kafka::BatchBytes&, base::LeaderEpoch,
                                    base::TimestampMs now, Sequences = Sequences::checked) override;
    base::Status append_replicated(base::View batches, base::LeaderEpoch at_most,
                                   base::TimestampMs now) override;
    base::Result<LogRead> read(base::Offset from, base::Offset limit, uint32_t max_bytes,
                               bool at_least_one) const override;
    void plan_read(base::Offset from, uint32_t max_bytes, ReadAhead&) const override;
    NextRecord find_record(base::Offset from, base::Offset limit) const override;

    base::Offset start() const override { return start_; }
    base::Offset end() const override { return active().end(); }
    base::Offset synced() const override;
    base::LeaderEpoch last_epoch() const override { return lineage_.last_epoch(); }
    uint64_t size_bytes() const override { return segments_.bytes(); }

    std::optional<Sync> take_sync() override;
    void synced(const Sync&, const base::Status&) override;
    const base::Status& health() const override { return health_; }
    bool incomplete() const override { return incomplete_; }
    void mark_complete() override;

    base::Status truncate_to(base::Offset offset) override;
    base::Status restart_at(base::Offset offset) override;
    base::Status advance_start(base::Offset offset) override;
    base::Status advance_start_unsynced(base::Offset offset) override;
    base::Offset synced_start() const override { return synced_start_; }
    base::Offset removable() const override;
    std::optional<StartSync> take_start_sync() override;
    void start_synced(const StartSync&, const base::Status&) override;
    base::Status begin_epoch(base::LeaderEpoch) override;
    EpochEnd end_of_epoch(base::LeaderEpoch) const override;

    base::Result<std::optional<TimestampOffset>> find_timestamp(
        base::TimestampMs target, base::Offset limit,
        PostponedSearches* postponed = nullptr) const override;
    base::Result<std::optional<TimestampOffset>> max_timestamp(
        base::Offset limit, PostponedSearches* postponed = nullptr) const override;

    base::Result<size_t> apply_retention(base::Offset limit, base::TimestampMs now) override;
    base::Status expire(base::Offset limit, base::TimestampMs now) override;
    base::Result<size_t> remove_deleted(base::Offset limit, base::TimestampMs now) override;
    base::Offset expired_segment_end(base::TimestampMs now) const override;
    void skip_delete_delay() override;
    base::Status roll(base::TimestampMs now) override;
    base::Status maintain(base::TimestampMs now) override;
    base::Status checkpoint(base::Offset high_watermark) override;
    base::Offset stored_high_watermark() const override { return high_watermark_; }
    void set_config(const LogConfig&) override;
    const Producers& producers() const override { return producers_; }
    kafka::Outcome<Appended> append_marker(const kafka::TransactionMarker&,
                                           int16_t transaction_version, base::LeaderEpoch,
                                           base::TimestampMs now) override;
    base::Offset last_stable_offset(base::Offset high_watermark) const override;
    AbortedSearch aborted(base::Offset from, base::Offset to) const override;

    LogRepair& repair() override { return repair_; }
    const LogRepair& repair() const override { return repair_; }
    LogCompaction& compaction() override { return compaction_; }
    const LogCompaction& compaction() const override { return compaction_; }
    LogMove& move() override { return move_; }
    LogCopy& copy() override { return copy_; }
    const LogCopy& copy() const override { return copy_; }

    base::Status close(base::Offset high_watermark) override;
    const std::string& name() const override { return place_.label(); }

  private:
    friend class LogCompaction;
    friend class LogCopy;
    friend class LogMove;
    friend class LogRepair;

    using Files = std::vector<std::shared_ptr<SegmentFile>>;
    /// A sync that is being carried out elsewhere.
    struct InFlight {
        SyncedMark mark;
        Files files;  // none if the journal takes it
    };
    /// What the journal has, up to `mark`, once it has written that frame back.
    struct Journaled {
        SyncedMark mark;
        uint64_t frame = 0;
    };
    /// It counts only until the next truncation.
    struct Removable {
        base::Offset below = 0;
        uint64_t truncations = 0;
    };
    struct Deletion {
        std::string path;
        base::TimestampMs due = 0;
    };

    Segment& active() { return segments_.active(); }
    const Segment& active() const { return segments_.active(); }
    SyncedMark end_mark() const;
    /// All up to there is on disk in the segments.
    void set_mark(const SyncedMark&);
    /// Up to where it is on disk in the segments: what replaces segments goes by that.
    base::Offset written_back() const;
    /// Moves the mark to what the journal has written back since.
    void follow_journal();
    /// What a sync has to do if the journal can take it.
    std::optional<Sync::Tail> tail();
    /// What was just written to the active segment, for the journal.
    void keep(std::span<const base::View> pieces);
    /// To be called before other records may take the place of some: what the journal had of this
    /// log is in the segments then, and counts no more. kResourceExhausted: not yet.
    base::Status leave_journal();
    /// The journal may have copies of records that the log has removed.
    void note_removal();
    /// The recovery point leaves a segment that ends there, as its file may be replaced.
    void leave_segment(base::Offset end);

    bool must_roll_for(const kafka::BatchView&, uint64_t size, uint64_t pending,
                       bool by_record_time, base::TimestampMs now) const;
    int64_t segment_ms() const;
    /// Rolls by segment.ms. If space or descriptors are lacking, a later call tries again.
    base::Status roll_if_old(base::TimestampMs now);
    /// Gives a batch that may be appended its offset and leader epoch, and writes it.
    kafka::Outcome<Appended> number_and_write(const kafka::BatchBytes&, base::LeaderEpoch,
                                              base::TimestampMs now);
    base::Status write(base::View batches, base::TimestampMs now);
    /// Of whole batches, each of which is to be noted then.
    base::Status write(std::span<const base::View> pieces);
    void note(const kafka::BatchView& header, size_t size, base::TimestampMs now);
    base::Result<bool> check_replicated(const kafka::BatchView&, base::Offset expected,
                                        base::LeaderEpoch last, base::LeaderEpoch at_most) const;
    void mark_dirty(const std::shared_ptr<SegmentFile>&);
    /// The directory, the first file and the row of a log that was only planned until now.
    base::Status make_place();
    /// Makes the entries of the directory durable, and, of a new log, that it is there at all.
    base::Status sync_place();
    /// Keeps the first reason for which nothing more is accepted; gives it back.
    base::Status fence(const base::Status& why);
    /// Fences after a failed sync, and stores that the unsynced end is not to be trusted: it can be
    /// read now, and would seem synced by the next process, but may never have reached the disk.
    base::Status distrust(const base::Status& why);
    /// For want of a descriptor a directory may not have been synced, nor tried to: that passes.
    base::Status distrust_unless_untried(const base::Status& why);
    /// A cut is carried out whole, so nothing is begun while there is no descriptor to end it with.
    base::Status ready_to_cut();
    /// A full disk passes; any other failure fences.
    base::Status fence_unless_full(const base::Status& why);

    Checkpoint row() const;
    base::Status store(WriteBatch, Store::Durability);
    /// Stores the batch together with the current row().
    base::Status store_checkpoint(WriteBatch, Store::Durability);
    void note_high_watermark(base::Offset);
    /// At the end of the log. Moves the aborted transactions to rows.
    ProducerSnapshot take_snapshot(WriteBatch&);
    void put_snapshot(WriteBatch&, base::Offset at);
    /// Keeps it in memory if it is large; it is of the end of the log.
    void remember(ProducerSnapshot);
    void snapshot_if_due(WriteBatch&);
    /// Where a truncation to `end` can start without reading a snapshot; null: nowhere.
    const RecentSnapshots::Entry* recent_snapshot(base::Offset end) const;
    void drop_snapshots_past(WriteBatch&, base::Offset end);
    /// Those strictly between the two offsets.
    void drop_snapshots_within(WriteBatch&, base::Offset base, base::Offset end);
    /// Nothing if it is missing or corrupt.
    base::Result<std::optional<ProducerSnapshot>> load_snapshot(base::Offset at) const;
    /// Removes the transaction markers from stored snapshots once all of them are replicated.
    void prune_snapshots(WriteBatch&);
    /// Chooses which producer snapshots to add and which nobody needs any more.
    void plan_snapshots(WriteBatch&);
    /// Adds the row of SegmentSummaries if enough segments are missing from it.
    void summarize_if_due(WriteBatch&);
    void drop_summaries(WriteBatch&);
    base::Status sync_all();

    base::Result<SegmentCut> cut_place(base::Offset offset, size_t& segment) const;
    base::Status cut_segments(size_t segment, const SegmentCut&);
    /// Drops all records; `producers` is what stays known of theirs.
    base::Status begin_anew(base::Offset, Producers producers);
    base::Status replace_segments(base::Offset base);
    base::Status restore_producers(base::Offset end);
    base::Status move_start(base::Offset offset, Store::Durability);
    base::Offset removable_after_sync() const;
    std::vector<SegmentFacts> facts() const;
    Retention find_expired(base::Offset limit, base::TimestampMs now) const;
    /// Rolls if the active segment has expired too. Returns the end of the expired segments.
    base::Result<base::Offset> close_expired(const Retention&, base::Offset limit,
                                             base::TimestampMs now);
    base::Result<size_t> remove(const Retention&, base::Offset limit, base::TimestampMs now);
    /// What of the log it removes and why, for the log of this process.
    std::string describe(const Retention&, base::TimestampMs now) const;
    base::Status remove_segments(size_t count, Store::Durability, base::TimestampMs now);
    /// Frees the memory and the descriptors of idle segments. This invalidates references to them.
    base::Status release_segments();
    bool may_release_segments() const;

    /// Returns whether the search is over.
    base::Result<bool> find_in(const Segment&, base::TimestampMs target, base::Offset limit,
                               PostponedSearches*, std::optional<TimestampOffset>& found) const;
    base::Result<base::TimestampMs> newest_in(const Segment&, base::Offset limit) const;

    Place place_;
    LogConfig config_;
    SegmentList segments_;  // never empty
    base::Offset start_ = 0;
    base::Offset synced_start_ = 0;
    Retention::Reason start_reason_ = Retention::deleted;  // why the start has moved last
    Removable removable_;
    /// On disk in the segments up to here. What checkpoints store.
    SyncedMark mark_;
    /// On disk up to here, past `mark_` in the journal; both lie in the same segment then.
    SyncedMark durable_;
    /// The next mark, and the frame that has the end of what is durable.
    std::optional<Journaled> awaited_;
    uint64_t last_frame_ = 0;
    /// The end of the active segment, or of what it was, while that is little. Only what no sync
    /// has taken, and nothing has cut, is looked for there.
    struct Kept {
        uint64_t from = 0;
        uint64_t cuts = 0;  // truncations_ by then
        base::Bytes bytes;
    };
    Kept kept_;
    /// Null: there is no journal.
    std::shared_ptr<JournalLease> standing_;
    std::optional<InFlight> in_flight_;
    /// Appended to since the last sync of the segments was taken.
    Files dirty_;
    bool directory_dirty_ = true;
    bool new_;                 // its row, and its directory as such, may be lost yet
    bool creating_;            // while `new_`: the row of creating_key() says so
    bool restarting_ = false;  // until every old segment is gone
    uint64_t truncations_ = 0;
    base::Status health_;
    bool incomplete_;

    Lineage lineage_;
    Producers producers_;
    EndedTransactions ended_;
    SnapshotOffsets snapshots_;  // stored, by offset
    /// Those that may hold transaction markers. Some may have been removed since.
    SnapshotOffsets unpruned_snapshots_;
    base::Offset planned_snapshots_ = 0;  // those below lie at the beginning of a segment
    base::Offset summarized_ = 0;         // the segments below are in SegmentSummaries
    SnapshotFiles snapshot_files_;
    RecentSnapshots recent_snapshots_;
    uint64_t bytes_since_snapshot_ = 0;
    uint64_t bytes_since_remembered_ = 0;
    base::Offset high_watermark_ = 0;
    std::string stored_row_;
    std::vector<Deletion> deletions_;

    // After `segments_`, which their constructors read.
    LogCompaction compaction_;
    LogRepair repair_;
    LogMove move_{*this};
    LogCopy copy_{*this};
};

}  // namespace storage

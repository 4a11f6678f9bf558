#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka/messages/reversal_status.h"
#include "replication/delayed_fetches.h"
#include "replication/delayed_writes.h"
#include "replication/exchange.h"
#include "replication/log_dir.h"
#include "replication/partition_tier.h"
#include "replication/replica/replica.h"
#include "replication/unknown_producers.h"
#include "storage/log.h"

namespace storage {
class FutureLog;
}

namespace replication {

namespace set_aside {
class Archive;
struct Copy;
}  // namespace set_aside

enum class Acks : int16_t { all = -1, none = 0, leader = 1 };

/// One partition on this broker: joins its log with who leads and how far the data is safe, carries
/// out what the replica owes the log and its peers, and holds what waits: produces for the high
/// watermark, fetches for new records. Lives on one shard; every call and every completion runs
/// there. Completions may run inside the call, as the last of what it does.
class Partition {
  public:
    struct Options {
        /// acks=all means "in memory of the in-sync replicas", not "on disk".
        bool write_caching = false;
        /// Goes on where the disk has no more than its reserve left.
        bool uses_reserve = false;
        /// replica.lag.time.max.ms
        base::InstantMs lag_max_ms = 30'000;
        /// replica.slow.threshold.ms
        base::InstantMs slow_ms = 500;
        /// broker.session.timeout.ms
        base::InstantMs session_ms = 3000;
        /// The log's retention is local.retention.*, so it applies only to what is in the bucket.
        bool has_local_retention = false;
    };
    /// Which replica of which partition it is. What it is connected to outlives it.
    struct Identity {
        base::TopicPartition id;
        replica::Replica::Self self;
        /// See Partitions::set_session_end. Null: the broker's session has no end.
        const std::atomic<base::InstantMs>* session_end = nullptr;
    };
    using AppendDone = DelayedWrites::Callback;
    using DeleteDone = base::Function<void(kafka::Outcome<base::Offset>)>;
    using EndCopyDone = base::Function<void(kafka::Outcome<storage::CopyEnd>)>;

    struct ReadFrom {
        base::Offset offset = 0;
        uint32_t max_bytes = 0;
        bool at_least_one = false;             // the first-batch rule of Fetch
        base::LeaderEpoch current_epoch = -1;  // as the client knows it; -1: not said
        base::LeaderEpoch last_fetched_epoch = -1;
        bool from_follower = false;  // whoever follows may serve it, too (KIP-392)
        bool committed = false;      // read_committed: only below the last stable offset
    };
    struct Read {
        storage::LogRead records;
        base::Offset high_watermark = 0;
        base::Offset last_stable_offset = 0;
        base::Offset log_start = 0;
        std::optional<storage::EpochEnd> diverging;  // set: no records
        /// For a committed reader: which transactions among the records were aborted.
        storage::AbortedSearch aborted;
        LogDir* dir = nullptr;  // see log_dir()
    };

    /// `dir`: where its log lies; none: it shares with nobody.
    Partition(std::unique_ptr<storage::Log>, io::Shards&, io::Shard&, const Identity&,
              const Options&, Exchange&, Proposals&, std::shared_ptr<LogDir> dir = nullptr);
    ~Partition();

    // ---------------------------------------------------------------------------- for clients
    /// Appends one validated batch, which is used only during the call (offset and epoch are
    /// written into it). `done` runs when `acks` is satisfied, or with 6, 7, 19, 20, 45, 47, 56 …
    /// `guards_order`: see UnknownProducers. `synced_at` gets the time of the sync that it has
    /// waited for, if any, and must live as long as `done`.
    void append(const kafka::BatchBytes&, Acks, std::chrono::milliseconds timeout, AppendDone done,
                storage::Sequences = storage::Sequences::checked, bool guards_order = true,
                DelayedWrites::Time* synced_at = nullptr);
    /// Ends a producer's transaction here, with acks=all. Errors as of append(), and 52. See
    /// storage::Log::append_marker.
    void append_marker(const kafka::TransactionMarker&, int16_t transaction_version,
                       std::chrono::milliseconds timeout, AppendDone done);

    /// Runs `then` once what was acknowledged counts: with acks=1 a produce is answered at the
    /// append, but can be read only once it is on disk. Where no other replica is in sync clients
    /// rely on finding it at once, as in Kafka, so whoever tells where the log ends waits for the
    /// sync that is out, and for unconfirmed_for(). False: it takes too long, or this replica leads
    /// no more.
    void settle(base::Function<void(bool settled)> then);
    bool settled() const { return answered_ <= high_watermark() || !replica_.alone(); }

    /// What may be read now: below the high watermark, or the last stable offset. It begins with a
    /// batch that has a record at the offset or later, if there is one. Records that are only in
    /// the tier need a DiskRead first. 1, 6, 56, 74, 75.
    kafka::Outcome<Read> read(const ReadFrom&) const;

    /// Calls `wake` once when something at or past `offset` may be read, or when the role or health
    /// changes; at once if so already, or if this replica neither leads nor follows. Returns a key
    /// for unwatch; 0 if it ran at once. `committed`: as in ReadFrom.
    uint64_t watch(base::Offset offset, base::Function<void()> wake, bool committed = false);
    /// The same, but that it leads or follows is waited for, too.
    uint64_t await(base::Offset offset, base::Function<void()> wake, bool committed = false);
    void unwatch(uint64_t key);

    /// DeleteRecords: moves the log start to `offset` (-1: the high watermark). `done` gets the low
    /// watermark once all who may lead next have moved theirs as well, or 7; 1 if outside.
    void delete_records(base::Offset offset, std::chrono::milliseconds timeout, DeleteDone done);

    // ----------------------------------------------------------------- a copy of another cluster
    // For the leader; see storage::LogCopy. A copy rejects appends and DeleteRecords of clients
    // with 44, or with 19, which they retry, while it is being promoted.

    bool is_copy() const { return copy_mode_ != replica::Copy::Mode::writable; }
    storage::CopyPosition copy_position() const { return log_->copy().position(leader_epoch()); }
    /// For a source whose Fetch has no last_fetched_epoch, when its leader has changed.
    void recheck_copy() { log_->copy().recheck(); }
    /// The space that a reversal needs for the records from `from` on, or its outcome.
    kafka::ReplicaReversal describe_reversal(base::Offset from) const;
    /// These two wait for no acknowledgement. They fail with `unavailable` unless the topic is
    /// copying or draining, and where a produce with acks=all would be rejected.
    storage::CopyResult append_copied(base::MutableView batches,
                                      storage::Missed = storage::Missed::no);
    storage::CopyResult extend_copy(base::Offset end, storage::Missed = storage::Missed::no);
    /// Moves the log start up to the source's, but not past the high watermark. Returns whether it
    /// has reached `offset`.
    bool follow_start(base::Offset offset);
    /// While the topic is stopping: aborts the open transactions. `done` runs once the whole log is
    /// committed, or with an error as of append(), after which it may be called again.
    void end_copy(std::chrono::milliseconds timeout, EndCopyDone done);

    // --------------------------------------------------------------------------- the metadata
    /// Follows an image. Whoever loses leadership fails what waits (6).
    void assign(const replica::Assignment&);
    /// The same, once a planned change of the leader loses no record, or at the deadline: see
    /// replica::Replica::awaits_handover. No other assignment may come before `done` has run.
    void assign_after_handover(const replica::Assignment&, base::InstantMs deadline,
                               base::Function<void()> done);
    /// This process was registered anew, with that epoch.
    void registered(int64_t broker_epoch);
    void answered(uint64_t proposal, replica::Answer);
    void set_config(const storage::LogConfig&, const Options&);
    /// Whether the controller hears of this broker. If not, another may lead already: a leader that
    /// misses a follower that it needs, too, then serves nobody (6), so that clients look further.
    /// Whoever was stopped meanwhile is told too late: the end of the session counts as well.
    void set_in_session(bool);

    // ------------------------------------------------------------- its peers on other brokers
    void receive(const replica::Message&);
    /// From the leader; without `batches` it only tells of the high watermark.
    void receive(const replica::Offer&, base::View batches);
    void follower_lost(base::BrokerId);
    void leader_lost();
    /// Where records that may have been acknowledged are copied before they are truncated: the
    /// archive of its log directory. Without one they are only truncated.
    void set_archive(std::shared_ptr<set_aside::Archive> archive) { archive_ = std::move(archive); }

    // ---------------------------------------------------------------------------- damaged logs
    /// `suspect` is called with the offset where a read came upon damage, within that read.
    void on_suspicion(base::Function<void(base::Offset)> suspect) { suspect_ = std::move(suspect); }
    void suspect(base::Offset) const;
    /// The log knows of damage, or has none any more; or its directory is fenced or degraded. Who
    /// is so lets others lead.
    void look_if_fit();
    /// Closes the active segment, so that damage in it can be repaired. False: that failed.
    bool roll();
    /// For a replica that is damaged: whole batches from `from` on, about `max_bytes` of them or
    /// one that is larger. Whatever this one's role is, and be they committed or not: two replicas
    /// that have the same offset of the same epoch have the same there. 1, 2, 56.
    kafka::Outcome<storage::LogRead> held(base::Offset from, uint32_t max_bytes) const;

    // ------------------------------------------------------ moving to another log directory
    /// See storage::LogMove for these two. `dir` is the log directory of the copy.
    base::Result<std::shared_ptr<storage::FutureLog>> begin_move(storage::Log::Place to,
                                                                 uint64_t generation);
    base::Result<bool> switch_to(storage::FutureLog&, std::shared_ptr<LogDir> dir);
    /// Runs `then` between two syncs, or after the partition has closed. For one caller.
    void after_sync(base::Function<void()> then);

    /// The log was compacted, or that has failed: its peers are to know how far it is.
    void log_compacted();

    bool leading() const { return replica_.leading(); }
    /// Whether its high watermark is where the partition's committed records end. Not of a new
    /// leader, that can't tell yet how much of what earlier ones left is committed (KIP-207), nor
    /// of one in whose place another may lead, unknown to it.
    bool knows_newest() const { return replica_.knows_committed() && !may_be_deposed(); }
    /// Whether what is not in its log is in nobody's: it leads, and no other can.
    bool knows_end() const { return serving() && !may_be_deposed(); }
    /// How long until a leader that has lost its session, but not its followers, can trust that
    /// they still follow; 0 for every other replica.
    std::chrono::milliseconds unconfirmed_for() const;
    /// Whether this process was paused while its session ended, and is still unconfirmed.
    bool thawed() const;
    /// Serving, with no sign that another was elected. Weaker than knows_end(): it holds in the
    /// seconds in which a lost controller can't be told from a network partition.
    bool is_current_leader() const { return serving() && !replica_.resigns() && !thawed(); }
    /// Leading, and not cut off from those who say so.
    bool serving() const { return leading() && !cut_off(); }
    base::LeaderEpoch leader_epoch() const { return replica_.epoch(); }
    base::Offset high_watermark() const { return replica_.high_watermark(); }
    /// See storage::Log::last_stable_offset.
    base::Offset last_stable_offset() const { return log_->last_stable_offset(high_watermark()); }
    /// What a reader may read lies below.
    base::Offset readable_end(bool committed) const {
        return committed ? last_stable_offset() : high_watermark();
    }
    const replica::Replica& replica() const { return replica_; }
    /// Not OK once a write or sync has failed: everything is refused with 56 from then on.
    base::Status health() const;
    /// The bytes that clients have appended and read since the partition was opened.
    struct Traffic {
        uint64_t bytes_in = 0;
        uint64_t bytes_out = 0;
    };
    const Traffic& traffic() const { return traffic_; }
    /// For records that are sent to a client without read().
    void count_bytes_out(uint64_t bytes) { traffic_.bytes_out += bytes; }
    const base::TopicPartition& id() const { return id_; }
    storage::Log& log() { return *log_; }
    const storage::Log& log() const { return *log_; }
    PartitionTier& tier() { return tier_; }
    const PartitionTier& tier() const { return tier_; }
    io::Shard& shard() { return shard_; }
    /// May be null. It lives as long as the Partitions.
    LogDir* log_dir() const { return dir_.get(); }

    /// Every few hundred milliseconds. Costs next to nothing where nothing has happened.
    void tick();
    /// Time rolls, producer expiry, checkpoint, and the removal of deleted segments. Every few
    /// seconds. `now` is of io::trusted_clock, as what is deleted does not come back.
    void maintain(base::TimestampMs now);
    /// Every log.retention.check.interval.ms.
    void apply_retention(base::TimestampMs now);
    /// While a compaction pass reads the segments none is deleted, unless the disk is full: the
    /// pass would be abandoned, and so would every later one where retention is quicker.
    void pause_retention() { retention_paused_ = true; }
    /// Also applies it, as the next pass may follow at once.
    void resume_retention(base::TimestampMs now);
    /// Fails what waits (6), syncs and closes the log. Nothing may be called after.
    base::Status close();
    /// Fails what waits (6) and lets go of the shard, without syncing. Only close_log() may be
    /// called after; that call, and the destructor, may run on any thread.
    void abandon();
    /// Syncs and closes the log of an abandoned partition. Blocks.
    base::Status close_log() { return log_->close(high_watermark()); }

  private:
    friend class PartitionTier;

    /// Requests that no longer wait. Their callbacks run last, as they may append and watch again.
    struct Ready {
        DelayedWrites::Completed writes;
        DelayedFetches::Woken fetches;

        void run() {
            writes.run();
            fetches.run();
        }
    };

    /// The log as the replica sees it.
    class View final : public replica::LocalLog {
      public:
        View(const storage::Log& log, const PartitionTier& tier) : log_(log), tier_(tier) {}
        base::Offset start() const override { return log_.start(); }
        base::Offset end() const override { return log_.end(); }
        base::Offset synced() const override { return log_.synced(); }
        base::Offset compacted() const override { return log_.compaction().cleaned(); }
        base::Offset purged() const override { return log_.compaction().purged(); }
        bool incomplete() const override { return log_.incomplete(); }
        std::optional<replica::Cut> reversal_cut() const override {
            const auto cut = log_.copy().reversal_cut();
            if (!cut) return tier_.cut();
            return replica::Cut{.to = cut->to, .restart = cut->restart, .set_aside = true};
        }
        base::LeaderEpoch last_epoch() const override { return log_.last_epoch(); }
        /// A new leader responds to waiting followers before its epoch is in the log. If it didn't
        /// know where a later epoch ends, they would retry only after a second.
        replica::EpochEnd end_of_epoch(base::LeaderEpoch epoch) const override {
            if (const auto last = last_epoch(); epoch > last)
                return {last < 0 ? epoch : last, end()};
            const auto known = log_.end_of_epoch(epoch);
            return {known.epoch, known.end};
        }

      private:
        const storage::Log& log_;
        const PartitionTier& tier_;
    };

    static replica::Options replica_options(const Options&);
    bool has_followers() const { return leading() && replica_.row().replicas.size() > 1; }

    // partition.cc
    bool in_session() const;
    bool undisturbed() const;
    bool may_be_deposed() const;
    /// A demoted leader's metadata is as slow as its disk, so a successor may lead already.
    bool is_demoted() const { return replica_.demoted() && in_session(); }
    bool cut_off() const;
    void turn_away_if_deposed();
    void tell_compacted();
    bool served() const { return serving() || replica_.following(); }
    void wake_if_served_again();
    void carry_out(const replica::Effects&);
    void tell(const replica::Effects&);
    void change_role(const replica::Effects&, Ready&);
    void abort_transactions_before_undeletion();
    /// False: it is not done yet, but after a copy, or is tried again later.
    bool cut(const replica::Cut&);
    /// False: it could not be begun, and is tried again later.
    bool truncate(const replica::Cut&);
    void postpone_cut();
    void start_moved();
    void follow_tier();
    /// Takes note of a failure of the log or its store, and fails what waits.
    void note(const base::Status&);
    /// Whether its log may be written to.
    bool writable() const;
    void note_maintenance(const base::Status&);
    void checkpoint(base::TimestampMs now);
    void let_go();

    // partition_handover.cc
    void continue_handover();
    void finish_handover();
    void release(const std::vector<base::BrokerId>& followers);

    // partition_set_aside.cc
    void assign_reversal(const replica::Copy&);
    /// False: there is nothing to copy.
    bool begin_set_aside(const replica::Cut&);
    void finish_set_aside(const replica::Cut&, base::Offset from,
                          const base::Result<set_aside::Copy>&);

    // partition_copy.cc
    void assign_copy(const replica::Copy&);
    bool accepts_copies() const;
    kafka::Error read_only() const;
    std::optional<storage::CopyError> refuse_copy(uint64_t bytes);
    storage::CopyResult copied(storage::CopyResult);

    // partition_move.cc
    void follow_log_later();

    // partition_events.cc
    /// What log messages begin with, like [orders-3 epoch 7].
    std::string label() const;
    void log_role(const std::optional<replica::Predecessor>&) const;
    void log_isr(const std::vector<replica::IsrChange>&) const;
    void log_proposal(const replica::Proposal&) const;
    void log_reply(base::BrokerId follower, const replica::AttachReply&) const;
    /// The log held offsets from `start` to before `end`.
    void log_cut(const replica::Cut&, base::Offset start, base::Offset end) const;

    // partition_clients.cc
    /// Why so many bytes may not be appended now; nothing: there is room for them.
    std::optional<kafka::Error> refuse(Acks, uint64_t bytes);
    /// Whether batches that its producer has sent before it may still come: see UnknownProducers.
    bool comes_too_early(const kafka::BatchView& header);
    /// Whether the log has refused a batch for its sequence, and its producer has only just turned
    /// to this leader: likewise.
    bool has_overtaken(base::ProducerId, const kafka::Outcome<storage::Appended>&);
    void appended(kafka::Outcome<storage::Appended>, uint64_t bytes, Acks,
                  std::chrono::milliseconds timeout, AppendDone done,
                  DelayedWrites::Time* synced_at = nullptr);
    kafka::Error not_in_log(base::Offset) const;
    kafka::Outcome<storage::LogRead> read_records(const ReadFrom&, base::Offset limit) const;
    kafka::Outcome<storage::LogRead> read_log(base::Offset from, base::Offset limit,
                                              uint32_t max_bytes, bool at_least_one) const;
    void read_failed(base::Offset from, const base::Status&) const;
    base::Status take_room(uint64_t bytes);
    void free_space(base::TimestampMs now);
    bool follows_to_free_space() const;
    void delete_settled(base::Offset, std::chrono::milliseconds timeout, DeleteDone);
    kafka::Outcome<base::Offset> move_start(base::Offset);
    void fail_all(kafka::ErrorCode, const std::string& why, Ready&);

    // partition_sync.cc
    void grew(uint64_t bytes);
    void schedule_sync();
    void start_sync();
    void finish_sync(const storage::Sync&, const base::Status&, std::chrono::microseconds took);
    void sync_again_later();

    const base::TopicPartition id_;
    const base::BrokerId self_;
    std::unique_ptr<storage::Log> log_;
    PartitionTier tier_{*this};
    const View view_;
    io::Shards& shards_;
    io::Shard& shard_;
    Options options_;
    Exchange& exchange_;
    Proposals& proposals_;
    std::shared_ptr<LogDir> dir_;
    // Side by side, as a tick at rest reads only these.
    const std::atomic<base::InstantMs>* const session_end_;
    bool in_session_ = true;     // as it was told last
    uint8_t ticks_at_rest_ = 0;  // so many more have nothing to do, unless something happens
    replica::Replica replica_;
    bool was_served_ = false;
    replica::Copy::Mode copy_mode_ = replica::Copy::Mode::writable;
    bool follows_source_start_ = false;
    base::LeaderEpoch undelete_epoch_ = -1;
    base::InstantMs session_lost_at_ = 0;  // when in_session_ became false
    std::shared_ptr<Partition*> alive_;    // a sync that comes back finds this, or nothing
    base::Status failure_;                 // of the store; the log keeps its own
    mutable base::Function<void(base::Offset)> suspect_;

    DelayedWrites produces_;
    DelayedWrites deletions_;    // each waits for the new log start offset
    base::Offset answered_ = 0;  // with acks=0 or 1, up to here in this epoch
    UnknownProducers unknown_producers_;
    bool has_followed_ = false;  // in this process: clients may come from another leader
    struct Handover {
        replica::Assignment next;
        base::Function<void()> done;
        std::unique_ptr<io::Timer> timer;
        bool is_ready = false;
    };
    std::unique_ptr<Handover> handover_;  // null: none is in progress
    DelayedFetches fetches_;
    mutable Traffic traffic_;

    base::Offset told_compacted_ = 0;  // by all replicas, as followers were told last
    bool retention_paused_ = false;
    /// On a full disk: the high watermark at which retention can remove the oldest segment.
    base::Offset retention_awaits_ = -1;

    bool syncing_ = false;
    uint64_t unsynced_bytes_ = 0;             // appended since the last sync was taken
    std::unique_ptr<io::Timer> flush_timer_;  // armed while write.caching leaves bytes unsynced
    base::Function<void()> after_sync_;

    /// What the leader sent could not be appended, for want of room say: asked for again then.
    std::optional<base::InstantMs> take_again_at_;
    bool append_fails_ = false;  // and the log has told so
    /// A cut could not be begun, for want of a descriptor: the leader is asked again then.
    std::optional<base::InstantMs> cut_again_at_;

    std::string link_;  // its name, while this is a copy
    struct Reversal;
    std::shared_ptr<Reversal> reversal_;  // the last one; null if there was none

    std::shared_ptr<set_aside::Archive> archive_;
    /// Whether the pool is copying the log's tail. Obsolete: the role has changed since it began.
    enum class Copying : uint8_t { no, for_cut, obsolete } copying_ = Copying::no;
    int failed_copies_ = 0;  // in a row

    struct Checkpoint {
        base::TimestampMs at = -1;
        base::Offset start = -1;
        base::Offset synced = -1;
        base::Offset high_watermark = -1;
    };
    Checkpoint stored_;  // what the store has been told last
};

}  // namespace replication

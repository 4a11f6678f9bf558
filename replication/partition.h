#pragma once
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
#include "replication/broker_session.h"
#include "replication/checkpoint_schedule.h"
#include "replication/copy_status.h"
#include "replication/delayed_requests.h"
#include "replication/exchange.h"
#include "replication/handover.h"
#include "replication/log_dir.h"
#include "replication/log_syncer.h"
#include "replication/log_view.h"
#include "replication/partition_events.h"
#include "replication/partition_retries.h"
#include "replication/partition_tier.h"
#include "replication/partition_types.h"
#include "replication/producer_order.h"
#include "replication/replica/replica.h"
#include "replication/set_aside/tail_copier.h"
#include "storage/log.h"

namespace storage {
class FutureLog;
}

namespace replication {

/// One partition on this broker: joins its log with who leads and how far the data is safe, carries
/// out what the replica owes the log and its peers, and holds what waits: produces for the high
/// watermark, fetches for new records. Lives on one shard; every call and every completion runs
/// there. Completions may run inside the call, as the last of what it does.
class Partition {
  public:
    using Options = PartitionOptions;
    using Identity = PartitionIdentity;
    using ReadFrom = PartitionReadFrom;
    using Read = PartitionRead;
    using Traffic = PartitionTraffic;
    using AppendDone = DelayedWrites::Callback;
    using DeleteDone = base::Function<void(kafka::Outcome<base::Offset>)>;
    using EndCopyDone = base::Function<void(kafka::Outcome<storage::CopyEnd>)>;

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
    /// sync that is out, and without a session for its followers to confirm that it still leads.
    /// False: it takes too long, or this replica leads no more.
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

    bool is_copy() const { return copy_.is_copy(); }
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
    void set_archive(std::shared_ptr<set_aside::Archive> archive);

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
    /// See BrokerSession.
    bool thawed() const { return session_.has_thawed(replica_, shard_.now()); }
    /// Serving, with no sign that another was elected. Weaker than knows_end(): it holds in the
    /// seconds in which a lost controller can't be told from a network partition.
    bool is_current_leader() const { return serving() && !replica_.resigns() && !thawed(); }
    /// Leading, and not cut off from those who say so.
    bool serving() const { return leading() && !cut_off(); }
    bool is_reassigning() const { return is_reassigning_; }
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
    using Ready = DelayedRequests::Ready;

    static replica::Options replica_options(const Options&);
    bool has_followers() const { return replication::has_followers(replica_); }
    bool in_session() const { return session_.is_active(shard_.now()); }
    bool cut_off() const { return session_.is_cut_off(replica_, shard_.now()); }
    bool may_be_deposed() const { return session_.may_be_deposed(replica_, shard_.now()); }
    /// A demoted leader's metadata is as slow as its disk, so a successor may lead already.
    bool is_demoted() const { return replica_.demoted() && in_session(); }
    bool served() const { return serving() || replica_.following(); }
    PartitionEvents events() const { return {*log_, replica_}; }
    std::string label() const { return events().label(); }

    // partition.cc
    bool undisturbed() const;
    void probe_followers();
    void turn_away_if_deposed();
    void tell_compacted();
    void carry_out(const replica::Effects&);
    void tell(const replica::Effects&);
    void change_role(const replica::Effects&, Ready&);
    void abort_transactions_before_undeletion();
    void synced(const base::Status&);
    void start_moved();
    void start_synced();
    void remove_deleted(base::TimestampMs now);
    void follow_tier();
    /// Takes note of a failure of the log or its store, and fails what waits.
    void note(const base::Status&);
    /// Whether its log may be written to.
    bool writable() const;
    void note_maintenance(const base::Status&);
    void checkpoint(base::TimestampMs now);
    void free_space(base::TimestampMs now);
    bool follows_to_free_space() const;
    void let_go();

    // partition_cut.cc. These return false if the cut is not done yet, or the copy not needed.
    bool cut(const replica::Cut&);
    bool truncate(const replica::Cut&);
    bool begin_set_aside(const replica::Cut&);
    void finish_set_aside(const replica::Cut&, const set_aside::TailCopier::Attempt&);
    void postpone_cut();

    // partition_copy.cc
    void assign_copy(const replica::Copy&);
    std::optional<storage::CopyError> refuse_copy(uint64_t bytes);
    storage::CopyResult copied(storage::CopyResult);

    // partition_move.cc
    void follow_log_later();

    // partition_clients.cc
    /// Why so many bytes may not be appended now; nothing: there is room for them.
    std::optional<kafka::Error> refuse(Acks, uint64_t bytes);
    void grew(uint64_t bytes);
    void settle_since(base::InstantMs asked_at, base::Function<void(bool settled)> then);
    void appended(kafka::Outcome<storage::Appended>, uint64_t bytes, Acks,
                  std::chrono::milliseconds timeout, AppendDone done,
                  DelayedWrites::Time* synced_at = nullptr);
    kafka::Error not_in_log(base::Offset) const;
    kafka::Outcome<storage::LogRead> read_records(const ReadFrom&, base::Offset limit) const;
    kafka::Outcome<storage::LogRead> read_log(base::Offset from, base::Offset limit,
                                              uint32_t max_bytes, bool at_least_one) const;
    void read_failed(base::Offset from, const base::Status&) const;
    base::Status take_room(uint64_t bytes);
    void delete_settled(base::Offset, std::chrono::milliseconds timeout, DeleteDone);
    kafka::Outcome<base::Offset> move_start(base::Offset);

    const base::TopicPartition id_;
    std::unique_ptr<storage::Log> log_;
    base::Status failure_;  // of the store; the log keeps its own
    mutable base::Function<void(base::Offset)> suspect_;
    PartitionTier tier_;
    const LogView view_;
    io::Shard& shard_;
    Options options_;
    Exchange& exchange_;
    Proposals& proposals_;
    PeerActivity* const peer_activity_;
    std::shared_ptr<LogDir> dir_;
    // Side by side, as a tick at rest reads only these.
    uint8_t ticks_at_rest_ = 0;  // so many more have nothing to do, unless something happens
    BrokerSession session_;
    replica::Replica replica_;
    CopyStatus copy_;
    base::LeaderEpoch undelete_epoch_ = -1;
    bool is_reassigning_ = false;
    std::shared_ptr<Partition*> alive_;  // work that comes back finds this, or nothing

    DelayedRequests delayed_;
    base::Offset answered_ = 0;  // with acks=0 or 1, up to here in this epoch
    ProducerOrder producer_order_;
    Handover handover_;
    mutable Traffic traffic_;

    LogSyncer syncer_;
    set_aside::TailCopier set_aside_{id_, *log_};
    PartitionRetries retries_;
    CheckpointSchedule checkpoints_;
    base::Offset told_compacted_ = 0;  // by all replicas, as followers were told last
    bool retention_paused_ = false;
    /// On a full disk: the high watermark at which retention can remove the oldest segment.
    base::Offset retention_awaits_ = -1;
};

}  // namespace replication

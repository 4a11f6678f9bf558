#pragma once
#include <atomic>
#include <chrono>
#include <functional>
#include <limits>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/disk.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "replication/background_throttle.h"
#include "replication/cleaning_options.h"
#include "replication/donors.h"
#include "replication/move_options.h"
#include "replication/partition.h"
#include "replication/peer_activity.h"
#include "replication/scrub_options.h"
#include "replication/set_aside/options.h"
#include "storage/shared_sync.h"

namespace replication {

class Cleaning;
class DirBalancer;
class DirMoves;
class Placement;
class Removals;
class Scrub;
class SyncQueue;

/// The partitions of this broker. Each has a home shard, given by its id, on which it lives; it is
/// found there and nowhere else. Its directory is named by the topic's id, so that no topic name
/// ever becomes a path and a topic made anew never meets old data.
class Partitions {
  public:
    struct Settings {
        std::string topic;  // its name, for messages
        storage::LogConfig log;
        Partition::Options options;
    };
    /// What DescribeLogDirs tells of one partition.
    struct Usage {
        base::TopicPartition id;
        size_t log_dir = 0;  // index into log_dirs()
        uint64_t bytes = 0;
        int64_t lag = 0;  // in offsets; see replica::Replica::lag
        PartitionTier::Usage tier = {};
    };

    /// `reserve_bytes`: of each log directory's disk, see storage.reserve.bytes.
    /// `offline`: those of `log_dirs` that could not be opened. Their logs count as missing.
    Partitions(io::Shards&, io::Disk&, storage::Store&, base::BrokerId self,
               std::vector<std::string> log_dirs, uint64_t reserve_bytes = 0,
               const std::vector<std::string>& offline = {});
    ~Partitions();

    /// How the logs of each directory get onto its disk. Before anything else, as what an earlier
    /// process left in a journal is put into the segments first, whatever the method now is. Where
    /// that fails, the logs of the directory are not opened; if it failed for lack of space or
    /// descriptors, opening one of them again retries it. Where the file system can't be synced
    /// as a whole (see io::Disk::volume), each log syncs by itself. Blocks.
    ///
    /// `before_journal` is called with a log directory before a journal takes anything there: now
    /// if an earlier process has left one, else on the pool, when one is needed. `journaled`
    /// lists the directories for which an earlier process called it and did not stop cleanly.
    using BeforeJournal = std::function<base::Status(const std::string& log_dir)>;
    void sync_by(
        storage::SyncMethod,
        const BeforeJournal& before_journal = [](const auto&) { return base::ok(); },
        const std::vector<std::string>& journaled = {});

    const std::vector<std::string>& log_dirs() const { return log_dirs_; }
    base::Result<uint64_t> free_bytes(size_t log_dir) const {
        return disk_.free_bytes(log_dirs_[log_dir]);
    }
    /// A write or a sync failed in it: what lies there can be read, but nothing is appended any
    /// more, and its partitions are led and followed by other brokers where there are any.
    bool fenced(size_t log_dir) const { return shared_[log_dir]->fenced(); }
    /// Fenced, or its journal could not be replayed.
    bool failed(size_t log_dir) const;
    bool cordoned(size_t log_dir) const { return shared_[log_dir]->cordoned(); }
    uint64_t reserve_bytes() const { return shared_.front()->reserve_bytes(); }
    /// The index of a path in log_dirs().
    std::optional<size_t> find_log_dir(std::string_view path) const;
    /// See LogDir::sync_times.
    const base::Histogram& sync_times(size_t log_dir, const io::Shard& shard) const {
        return shared_[log_dir]->sync_times(shard);
    }
    LogDir& log_dir(size_t index) { return *shared_[index]; }
    /// For catch-up, moves between log directories, compaction and the scrub.
    BackgroundThrottle& background() { return background_; }
    base::BrokerId self() const { return self_; }
    io::Shard& home(const base::TopicPartition&) const;
    /// Of the partition's directory within a log directory.
    static std::string directory_name(const base::TopicPartition&);
    static std::optional<base::TopicPartition> parse_directory_name(const std::string&);
    /// Of a broker with so many shards.
    static size_t shard_of(const base::TopicPartition&, size_t shards);

    /// How the partitions of a shard reach others: by shard, of one that outlives this. Before
    /// anything is opened; without it a broker is alone.
    struct Peers {
        Exchange* exchange = nullptr;
        Proposals* proposals = nullptr;
        tiering::Context* tiers = nullptr;
    };
    void connect(const std::vector<Peers>& by_shard);
    /// This process was registered with that epoch. Until an assignment knows it, none of its
    /// partitions has a role. From any thread.
    void registered(int64_t broker_epoch);

    /// See Partition; of all, also those opened later. From any thread.
    void set_in_session(bool);
    /// When the session with the controller is over if nothing more is heard of it, by the clock
    /// of the shards: counts at once, on every shard. At first it has no end. From any thread.
    void set_session_end(base::InstantMs end) {
        session_end_.store(end, std::memory_order_release);
    }
    base::InstantMs session_end() const { return session_end_.load(std::memory_order_acquire); }

    /// Opens or creates the partition's log on the blocking pool, and has it follow the metadata.
    /// `done` runs on the home shard. A log that can't be opened leaves the partition known
    /// but offline: everything asked of it is answered with 56, and nothing on disk is changed.
    /// After kDataLoss, call it again when the assignment changes: once other replicas cover the
    /// loss, the log starts over, empty and incomplete, and is copied back from the leader.
    void open(const base::TopicPartition&, const Settings&, const replica::Assignment&,
              base::Function<void(const base::Status&)> done);
    /// How many logs were opened since the start, or could not be. From any thread.
    size_t opened() const { return opened_.load(std::memory_order_relaxed); }
    /// Closes the partition, if it is open, and deletes its data for good. `done` runs on the home
    /// shard.
    void remove(const base::TopicPartition&, base::Function<void(const base::Status&)> done);
    /// Closes the partition, and syncs its data for a later open() or remove(). `done` as above.
    void retire(const base::TopicPartition&, base::Function<void(const base::Status&)> done);
    /// The size of a partition's files in that log directory. Blocks.
    uint64_t stored_bytes(const base::TopicPartition&, size_t log_dir) const;

    /// A replica that comes to this broker later is to be placed there. From any thread.
    void prefer_log_dir(const std::string& topic, base::PartitionIndex, size_t log_dir);
    /// Cordons, and the rate and rules of moves: see DirMoves and DirBalancer. From any thread.
    void set_move_options(const MoveOptions&);

    // On the home shard:

    /// Begins to move the replica to a log directory, instead of any earlier destination. 56 if it
    /// is offline; 9 if it is not here, with the effect of prefer_log_dir().
    kafka::ErrorCode move(const base::TopicPartition&, const std::string& topic, size_t log_dir);
    /// The copies of this shard's replicas that are moving or wait to; their lag is behind the log.
    std::vector<Usage> future_usage(const io::Shard&) const;
    /// 3 if it is not here, 56 if it is offline.
    kafka::Outcome<Partition*> find(const base::TopicPartition&);
    void assign(const base::TopicPartition&, const replica::Assignment&);
    /// See Partition.
    void assign_after_handover(const base::TopicPartition&, const replica::Assignment&,
                               base::InstantMs deadline, base::Function<void()> done);
    void set_config(const base::TopicPartition&, const Settings&);
    /// Returns the activity of this shard, and restarts its count of bytes.
    PeerActivity take_peer_activity(const io::Shard&);
    /// What lives on this shard.
    std::vector<Usage> usage(const io::Shard&) const;
    /// Calls `visit` for each of them, with null for one that is offline.
    void each(const io::Shard&,
              const std::function<void(const base::TopicPartition&, size_t log_dir,
                                       const Partition*)>& visit) const;

    /// Rolls and checkpoints from now on, every `interval`; removal of old segments every
    /// `retention`, first after 30 s at most; and far more often what replicas do by the clock.
    void maintain_every(std::chrono::milliseconds interval, std::chrono::milliseconds retention);
    /// Verifies what lies on disk from now on, and mends what is damaged: see Scrub. `donors`
    /// outlives the shards' work.
    void scrub(const ScrubOptions&, Donors& donors);
    /// Compacts logs whose topics want it from now on, or as told last: see Cleaning. From any
    /// thread, as are the others.
    void clean(const CleaningOptions&);
    void pause_cleaning_until(base::InstantMs);
    CleaningStats cleaning() const;
    /// Bounds the records that followers set aside: see set_aside::Files. From any thread, as is
    /// the other.
    void limit_set_aside(const set_aside::Options&);
    set_aside::Stats set_aside_stats() const;
    uint64_t set_aside_free_bytes(size_t log_dir) const;
    /// Brings what only a journal has on disk into the segments, and wipes removed records from the
    /// journal. From any thread.
    void write_back_and_wipe_soon();
    /// Closes all logs cleanly; blocks. Not from a shard.
    base::Status close();

    /// Removes what an earlier process had begun to delete: what is renamed for it, nothing else.
    /// Blocks.
    base::Status finish_removals();

    /// Deletes the data of partitions that are `stray`, none of which may be open. What can't be
    /// deleted is told in the log and left. Blocks.
    void remove_strays(const std::function<bool(const base::TopicPartition&)>& stray);
    /// Appends `suffix` to the directories of the partitions that are not `assigned`, and removes
    /// their rows. They are then neither deleted as strays, nor opened as a later partition with
    /// the same id. Before any log is opened. Blocks.
    base::Status rename_orphans(const std::function<bool(const base::TopicPartition&)>& assigned,
                                const std::string& suffix);

    /// Directories of partitions under the log directories whose topic is not in `known`: their
    /// data is kept, untouched, until somebody deletes it. The metadata remembers no deleted
    /// topics, so a deletion that a crash cut short before the directory was renamed looks the same
    /// as metadata that was lost, and only the operator can tell.
    std::vector<std::string> unclaimed(
        const std::function<bool(const base::TopicPartition&)>& known) const;

  private:
    friend class DirMoves;

    struct Entry {
        std::unique_ptr<Partition> partition;  // null: offline
        std::string why_offline;
        size_t log_dir = 0;
    };
    struct Syncs {
        std::shared_ptr<SyncQueue> queue;               // null: each log syncs by itself
        storage::Journal* journal = nullptr;            // of the queue, if it has one
        std::shared_ptr<SyncQueue> new_logs = nullptr;  // for what a journal can't take yet
        base::Status ready;                             // if not, no log is opened
    };
    /// The arguments of sync_by().
    struct SyncOptions {
        storage::SyncMethod method{};
        BeforeJournal before_journal;
        std::vector<std::string> journaled;
    };
    /// Unlike absl::Hash it has no random seed, so a simulation visits partitions in the same order
    /// each time.
    struct FixedHash {
        size_t operator()(const base::TopicPartition& id) const noexcept {
            return id.topic.lo + static_cast<uint64_t>(id.index);
        }
    };
    struct Local {
        std::unordered_map<base::TopicPartition, Entry, FixedHash> entries;
        PeerActivity peer_activity;
        Peers peers;
        std::unique_ptr<Scrub> scrub;
        int64_t broker_epoch = -1;
        bool in_session = true;
        std::unique_ptr<io::Timer> maintenance;
        std::unique_ptr<io::Timer> retention;
        std::unique_ptr<io::Timer> tick;

        /// Every one that is not offline.
        template <class Use>
        void each(Use use) {
            for (auto& [id, entry] : entries)
                if (entry.partition) use(*entry.partition);
        }
    };

    Local& local(const base::TopicPartition&);
    void take_out(const base::TopicPartition&, bool keep_data,
                  base::Function<void(const base::Status&)> done);
    /// On each shard, with what is its own.
    template <class Tell>
    void tell_all(Tell);
    storage::Log::Place place(const base::TopicPartition&, size_t log_dir,
                              const std::string& directory) const;
    storage::Log::Place place(const base::TopicPartition&, size_t log_dir) const;
    static std::string log_name(const std::string& topic, base::PartitionIndex);
    std::string directory_path(const base::TopicPartition&, size_t log_dir) const;
    /// The partitions that have a directory there, with this suffix to its name.
    base::Result<std::vector<base::TopicPartition>> stored_in(size_t log_dir,
                                                              std::string_view suffix = {}) const;
    size_t choose_log_dir(const base::TopicPartition&, std::optional<size_t> requested);
    struct Opened {
        size_t log_dir = 0;
        std::string name;
        base::Result<std::unique_ptr<storage::Log>> log;
        std::optional<size_t> requested_log_dir;
    };
    void install(const base::TopicPartition&, Opened, const Partition::Options&,
                 const replica::Assignment&);

    // partitions_moves.cc
    void recover_moves();
    /// An operator's choice, if there is one. Blocks.
    std::optional<size_t> requested_log_dir(const base::TopicPartition&,
                                            const std::string& name) const;
    std::optional<size_t> log_dir_of(const base::TopicPartition&);
    /// These three are for DirMoves, and need the partition to be open.
    base::Status check_move(const base::TopicPartition&, size_t log_dir);
    base::Result<std::shared_ptr<storage::FutureLog>> begin_move(const base::TopicPartition&,
                                                                 size_t log_dir);
    base::Result<bool> finish_move(const base::TopicPartition&, size_t log_dir,
                                   storage::FutureLog&);

    // partitions_recovery.cc
    base::Result<std::unique_ptr<storage::Log>> open_log(const storage::Log::Place&, size_t log_dir,
                                                         const storage::LogConfig&,
                                                         const replica::Assignment&) const;
    base::Status check_hold(const storage::Log::Place&, size_t log_dir,
                            const replica::Assignment&) const;
    bool others_cover(const replica::Assignment&, bool has_files) const;

    // partitions_sync.cc
    Syncs syncs(size_t log_dir) const;
    base::Status start_syncs(size_t log_dir);
    base::Result<Syncs> open_syncs(size_t log_dir);
    /// Whether logs can be opened there.
    base::Status retry_syncs(size_t log_dir, const base::TopicPartition& for_log);
    bool sync_at_once(size_t log_dir);
    void write_back();
    base::Status close_syncs();

    // partitions_maintenance.cc
    /// Of all partitions of a shard, a few at a time.
    struct Round;
    void begin_round(Round);
    void take_turn(Round);
    void schedule_maintenance(size_t shard, std::chrono::milliseconds interval);
    void schedule_retention(size_t shard, std::chrono::milliseconds after,
                            std::chrono::milliseconds interval);
    void schedule_tick(size_t shard);
    void tick_from(size_t shard, std::optional<base::TopicPartition> first);
    void sync_store_if_full();
    void resume_clock();
    void watch_clock(base::TimestampMs trusted);

    io::Shards& shards_;
    io::Disk& disk_;
    storage::Store& store_;
    const base::BrokerId self_;
    std::atomic<base::InstantMs> session_end_ = std::numeric_limits<base::InstantMs>::max();
    std::atomic<size_t> opened_ = 0;
    std::atomic<int64_t> broker_epoch_ = -1;
    Alone alone_;
    BackgroundThrottle background_{shards_.count()};
    const std::vector<std::string> log_dirs_;
    /// Of log_dirs_, in the same order, as are the others. Outlives the partitions.
    std::vector<Syncs> syncs_;
    mutable std::mutex syncs_mutex_;  // guards syncs_, which a retry replaces on the pool
    SyncOptions sync_options_;
    std::mutex retry_mutex_;  // held during retry_syncs(); guards refused_
    /// Logs that were not opened because their directory's journal awaits a retry.
    absl::flat_hash_set<base::TopicPartition> refused_;
    std::unique_ptr<Placement> placement_;
    std::vector<std::shared_ptr<LogDir>> shared_;      // of log_dirs_, in the same order
    std::vector<std::shared_ptr<Removals>> removals_;  // likewise
    std::vector<std::unique_ptr<Local>> locals_;       // by shard
    std::unique_ptr<Cleaning> cleaning_;
    std::unique_ptr<DirMoves> moves_;
    std::unique_ptr<DirBalancer> dir_balancer_;
    std::vector<std::shared_ptr<set_aside::Archive>> archives_;  // of log_dirs_
    bool clock_ahead_ = false;  // as was told; these two on the first shard
    base::TimestampMs clock_stored_ = 0;
};

}  // namespace replication

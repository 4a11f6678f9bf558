#pragma once
#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/base/histogram.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/disk.h"
#include "common/io/shard.h"

namespace io {
class LimitedPool;
}

namespace replication {

class SyncQueue;

/// The file that identifies a directory of a node, relative to it.
inline constexpr char kMetaProperties[] = "/meta.properties";

/// What the partitions of one log directory share: whether it may still be written to, and how much
/// room there is. Callable from any shard.
class LogDir : public std::enable_shared_from_this<LogDir> {
  public:
    /// `reserve_bytes`: see storage.reserve.bytes. Looks at the disk, and so blocks. Shards and
    /// disk must outlive the work on the shards' pool.
    LogDir(io::Shards&, io::Disk&, std::string path, uint64_t reserve_bytes);
    ~LogDir();

    const std::string& path() const { return path_; }
    uint64_t reserve_bytes() const { return reserve_bytes_; }
    /// The disk, for the logs of this directory: whatever write or sync fails on it, of an append,
    /// a roll, a recovery or a deletion, fences the directory. Its files may outlive the logs.
    io::Disk& disk() { return *watched_; }

    /// A write or a sync failed here: what the disk still holds of what it was given is unknown,
    /// and trying again would not tell. Nothing more is appended in this directory until the next
    /// start.
    void fence(const base::Status& why);
    bool fenced() const { return fenced_.load(std::memory_order_acquire); }
    base::Status health() const;
    /// It could not be opened at startup: it is fenced, and counts as empty. Before any other use.
    void set_offline() { fenced_ = offline_ = true; }
    bool offline() const { return offline_; }

    /// How its disk compares with those of other brokers, as the broker's health check has found.
    enum class Speed : uint8_t {
        normal,
        slow,     // its replicas leave the ISRs where enough others remain
        demoted,  // the same, because the controller has demoted the whole broker
        stalled,  // as if fenced, until it recovers
    };
    void set_speed(Speed speed) { speed_.store(speed, std::memory_order_relaxed); }
    Speed speed() const { return speed_.load(std::memory_order_relaxed); }
    bool usable() const { return !fenced() && speed() != Speed::stalled; }
    base::Status why_unusable() const;

    /// The longest of the syncs that have ended since the last call, if any have. A mean would hide
    /// a disk that stalls, and completes many syncs between its stalls.
    std::optional<base::InstantMs> take_longest_sync_ms();
    /// Whether the sync that has ended last took kSlowSyncMs, whatever other brokers need.
    static constexpr base::InstantMs kSlowSyncMs = 400;
    bool has_slow_syncs() const { return slow_since_.load(std::memory_order_relaxed) >= 0; }
    void record_sync(base::InstantMs ms, base::InstantMs now);
    /// Compaction makes shards wait for syncs, which on a slow disk would leave the broker
    /// unresponsive. So it waits, unless the disk is full or stays slow for too long.
    static constexpr base::InstantMs kMaxCompactionDelayMs = 900'000;
    bool postpones_compaction(base::InstantMs now) const;
    /// When the oldest of the syncs began that are out now, on the monotonic clock: a disk that
    /// stalls shows by that. Nothing if none is.
    std::optional<base::InstantMs> oldest_sync() const;
    /// A sync of this directory is out as long as this lives.
    class Syncing {
      public:
        explicit Syncing(LogDir&);
        ~Syncing();
        Syncing(const Syncing&) = delete;
        Syncing& operator=(const Syncing&) = delete;

      private:
        LogDir& dir_;
        const base::InstantMs began_;
        std::atomic<base::InstantMs>* since_ = nullptr;
    };

    /// Runs one log's own sync on the pool.
    void run_sync(base::Function<void()>);
    /// Keeps a disk that hangs from taking the threads of the others. Before any log is opened.
    void limit_syncs(size_t max_running);
    /// Runs a storage::StartSync. Retention may ask for thousands at once, which must leave the
    /// pool to the syncs of records.
    static constexpr size_t kStartSyncThreads = 2;
    void run_start_sync(base::Function<void()>);
    /// Runs a read that waits for the disk, on one of so many threads of the pool.
    static constexpr size_t kReadThreads = 4;
    void run_read(base::Function<void()>);

    /// How long syncs of records took, in microseconds, as the partitions of a shard have noted
    /// them there; on that shard.
    base::Histogram& sync_times(const io::Shard& shard) { return sync_times_[shard.index()]; }

    /// The queues in which syncs of its logs run together. Set before any log is opened. The caller
    /// owns them, as their files own this object.
    void share_syncs(const std::shared_ptr<SyncQueue>& queue,
                     const std::shared_ptr<SyncQueue>& new_logs) {
        queue_ = queue;
        new_logs_queue_ = new_logs;
    }
    /// Null if each log syncs by itself.
    std::shared_ptr<SyncQueue> syncs() const { return queue_.lock(); }
    /// Null if syncs() takes a log's first sync too, or is null.
    std::shared_ptr<SyncQueue> new_log_syncs() const { return new_logs_queue_.lock(); }

    /// Whether all that the last process left here is on disk, and no log has failed to open or to
    /// be deleted since, which may have changed something.
    void set_synced(bool synced) { synced_ = synced; }
    bool synced() const { return synced_; }

    /// cordoned.log.dirs: it gets no new replicas.
    void set_cordoned(bool cordoned) { cordoned_ = cordoned; }
    bool cordoned() const { return cordoned_; }

    /// Takes `bytes` of the room above the reserve; false if there is not so much. The disk is not
    /// asked each time: appends are counted from the last look, which is a second old at most while
    /// appends come (a tenth, while they are refused), and happens on the pool.
    /// `overdraft`: how many bytes of the reserve may be in use afterwards.
    bool take(uint64_t bytes, base::InstantMs now, uint64_t overdraft = 0);
    /// Tells in the log, now and then, that something was refused which may go well later.
    void tell_refused(const base::Status& why);
    /// Whether there was too little room at the last look, for what was refused before it too.
    bool full() const { return full_.load(std::memory_order_relaxed); }
    /// Checks the disk again soon, although nothing is appended.
    void recheck(base::InstantMs now);

  private:
    /// More than the pool has threads by default. Those beyond are not counted: so many others
    /// tell.
    static constexpr size_t kMostCounted = 32;

    void look_later(base::InstantMs now);
    void look();

    io::Shards& shards_;
    io::Disk& disk_;
    const std::string path_;
    std::string marker_;  // the path of its meta.properties; empty if it had none at the start
    const uint64_t reserve_bytes_;
    const std::unique_ptr<io::Disk> watched_;
    bool offline_ = false;
    std::atomic<bool> fenced_ = false;
    std::atomic<bool> synced_ = false;
    std::atomic<bool> cordoned_ = false;
    std::array<std::atomic<base::InstantMs>, kMostCounted> syncs_{};  // began then; 0: free
    std::atomic<base::InstantMs> longest_sync_ms_ = -1;               // -1: none has ended
    std::atomic<base::InstantMs> slow_since_ = -1;                    // -1: the last sync was quick
    std::atomic<Speed> speed_ = Speed::normal;
    std::shared_ptr<io::LimitedPool> limited_syncs_;  // null: no limit
    const std::shared_ptr<io::LimitedPool> reads_;
    const std::shared_ptr<io::LimitedPool> start_syncs_;
    std::vector<base::Histogram> sync_times_;  // by shard
    std::weak_ptr<SyncQueue> queue_;
    std::weak_ptr<SyncQueue> new_logs_queue_;
    std::atomic<int64_t> room_ = 0;  // above the reserve; below 0: that much is missing
    std::atomic<base::InstantMs> looked_at_ = 0;
    std::atomic<bool> looking_ = false;
    std::atomic<int64_t> missed_ = 0;  // the most bytes that were refused since there was room
    std::atomic<bool> full_ = false;
    std::atomic<base::InstantMs> told_refused_at_ = 0;
};

}  // namespace replication

#pragma once
#include <chrono>
#include <cstdint>
#include <memory>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "replication/delayed_writes.h"
#include "replication/log_dir.h"
#include "storage/log.h"

namespace replication {

/// Decides when a log is synced, and where the sync runs: in a queue of its directory, or on the
/// pool. One sync is in flight at a time, and covers everything that was appended before it began.
/// Used on the log's shard.
class LogSyncer {
  public:
    /// Runs after each sync, once the log knows its outcome. A sync that could not begin for lack
    /// of a descriptor is retried instead.
    using OnSynced = base::Function<void(const base::Status&)>;

    /// Syncs that end after `lifetime` has expired are ignored. Each sync notes its time in the
    /// `produces` that it covers. The references must outlive this.
    LogSyncer(const base::TopicPartition&, storage::Log&, DelayedWrites& produces, io::Shards&,
              io::Shard&, const std::shared_ptr<void>& lifetime, OnSynced,
              base::Function<void()> on_start_synced);
    /// Callbacks refer to this object.
    LogSyncer(const LogSyncer&) = delete;
    LogSyncer& operator=(const LogSyncer&) = delete;

    /// The directory of the log; may be null.
    void set_dir(LogDir* dir) { dir_ = dir; }
    void set_write_caching(bool enabled) { write_caching_ = enabled; }

    void add_unsynced(uint64_t bytes) { unsynced_bytes_ += bytes; }
    /// Syncs the added bytes: at once, or with write.caching within a second.
    void schedule();
    /// Syncs at once, unless a sync is in flight or the whole log is synced.
    void start();
    /// Starts a sync, and runs `then` between it and the next one. Only one caller may wait.
    void after_sync(base::Function<void()> then);
    /// Makes a start that has moved durable, beside the syncs of records.
    void sync_start();
    /// No sync starts after this call, because the partition has failed.
    void fail() { failed_ = true; }
    /// Cancels the timer, and posts the callback of after_sync().
    void close();

  private:
    void start_after(std::chrono::milliseconds);
    void finish_start(const storage::StartSync&, const base::Status&);
    void finish(const storage::Sync&, const base::Status&, std::chrono::microseconds took);

    storage::Log& log_;
    DelayedWrites& produces_;
    io::Shards& shards_;
    io::Shard& shard_;
    LogDir* dir_ = nullptr;
    const std::weak_ptr<LogSyncer> self_;
    OnSynced on_synced_;
    base::Function<void()> on_start_synced_;
    const std::chrono::milliseconds flush_interval_;

    bool write_caching_ = false;
    bool failed_ = false;
    bool syncing_ = false;
    bool syncing_start_ = false;
    uint64_t unsynced_bytes_ = 0;       // appended since the last sync began
    std::unique_ptr<io::Timer> timer_;  // armed while a sync is put off
    base::Function<void()> after_sync_;
};

}  // namespace replication

#pragma once
#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "base/function.h"
#include "base/status.h"
#include "base/time.h"
#include "io/shard.h"
#include "replication/log_dir.h"
#include "replication/sync_pace.h"
#include "storage/log.h"
#include "storage/shared_sync.h"

namespace replication {

/// The syncs of one log directory that are carried out together: while one group of them is out,
/// the next gathers. Callable from any shard.
///
/// A group may have to go in parts, each of which is told once it is done: where a journal is full,
/// its partitions sync one after the other, and together they may take seconds.
class SyncQueue : public std::enable_shared_from_this<SyncQueue> {
  public:
    /// Gets the sync back, its outcome, and how long the group's took.
    using Done =
        base::Function<void(storage::Sync, const base::Status&, std::chrono::microseconds)>;

    /// The shards must outlive the work on their pool.
    SyncQueue(io::Shards& shards, std::shared_ptr<LogDir> dir,
              std::unique_ptr<storage::SharedSync> way)
        : shards_(shards), dir_(std::move(dir)), way_(std::move(way)) {}

    bool takes(const storage::Sync& sync) const { return way_->takes(sync); }
    /// `done` runs on that shard.
    void add(io::Shard&, storage::Sync, Done done);
    /// A partition syncs so many bytes by itself. Where many do, it is made ready to take them.
    void went_alone(uint64_t bytes, base::InstantMs now);
    /// Now and then, as logs are compacted and checked only where they were written back. That may
    /// take long, so one thread of the pool does it, however often it is asked for.
    void write_back_soon();
    /// Before the logs are closed, which need no syncs of their own then. Blocks.
    base::Status write_back() { return way_->write_back_now(); }
    /// Once all logs are closed. Blocks.
    base::Status close() { return way_->close(); }

  private:
    using Clock = std::chrono::steady_clock;
    struct Waiting {
        io::Shard* shard = nullptr;
        Done done;
    };
    struct Group {
        std::vector<storage::Sync> syncs;
        std::vector<Waiting> waiting;  // for each
    };

    /// One group, so that others who use the pool have their turn.
    void run();
    void run_soon();
    std::chrono::microseconds interval() const;
    void prepare();
    void write_back_while_wanted();
    base::Status carry_out(std::span<storage::Sync>);
    void tell(Group, const base::Status&, std::chrono::microseconds took);
    Group take();
    /// The part of the group that goes next.
    Group take_part(Group&) const;
    /// Whether more has gathered. If not, the next add() begins anew.
    bool go_on();

    io::Shards& shards_;
    const std::shared_ptr<LogDir> dir_;
    const std::unique_ptr<storage::SharedSync> way_;
    std::mutex mutex_;  // the partitions of all shards wait in one group
    Group waiting_;
    bool running_ = false;
    const std::shared_ptr<SyncPace> pace_ = std::make_shared<SyncPace>();
    Clock::time_point began_;  // the last group; of who runs one
    std::atomic<bool> write_back_wanted_ = false;
    std::atomic<bool> writing_back_ = false;
    // Of those that went alone.
    int alone_ = 0;
    base::InstantMs alone_since_ = 0;
    base::InstantMs prepare_from_ = 0;
};

}  // namespace replication

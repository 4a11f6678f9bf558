#pragma once
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "replication/log_dir.h"
#include "replication/partition.h"
#include "storage/log.h"

namespace replication {

/// Deletes partitions of one log directory, or only closes those that may be undeleted. It uses at
/// most one pool thread, however many partitions there are and however slow the disk is, which
/// leaves the others for the syncs that producers wait for. Queued removals run as a group and
/// share their syncs. Thread-safe.
class Removals : public std::enable_shared_from_this<Removals> {
  public:
    /// A partition's directory gets this suffix before it is deleted, so that one left half-deleted
    /// by a crash is never mistaken for a partition.
    static constexpr std::string_view deleted_suffix = ".deleted";
    static constexpr size_t max_group_size = 1000;

    struct Removal {
        storage::Log::Place place;
        std::unique_ptr<Partition> partition;            // abandoned; null if it was offline
        base::Function<void(const base::Status&)> done;  // runs on the pool
        bool keep_data = false;
    };

    /// The shards must outlive the work on their pool.
    Removals(io::Shards& shards, std::shared_ptr<LogDir> dir)
        : shards_(shards), dir_(std::move(dir)) {}

    void add(Removal);
    /// Synchronously removes closed logs, and returns a status for each. Logs failures. Blocks.
    std::vector<base::Status> remove_now(std::span<const storage::Log::Place>);

  private:
    void run_soon();
    /// Runs only one group, so that other work on the pool is not starved.
    void run();
    std::vector<Removal> take_group();
    void close_all(std::span<Removal>);
    void remove_all(std::span<Removal>);
    /// Returns whether more is queued. If not, the next add() schedules a run.
    bool keep_running();
    std::vector<base::Status> rename_all(std::span<const storage::Log::Place>);

    io::Shards& shards_;
    const std::shared_ptr<LogDir> dir_;
    std::mutex mutex_;  // the partitions of all shards share one queue
    std::deque<Removal> waiting_;
    bool running_ = false;
};

}  // namespace replication

#pragma once
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

#include "base/function.h"
#include "base/status.h"
#include "io/shard.h"
#include "replication/log_dir.h"
#include "replication/partition.h"
#include "storage/log.h"

namespace replication {

/// Deletes partitions of one log directory for good. However many there are, and however long the
/// disk takes, that keeps one thread of the pool busy: the others are there for the syncs that
/// producers wait for. Those that have gathered go together, and share their syncs. Callable from
/// any thread.
class Removals : public std::enable_shared_from_this<Removals> {
  public:
    /// What a partition's directory ends with from when it is to go: what a crash leaves half
    /// deleted is never taken for a partition.
    static constexpr std::string_view doomed_suffix = ".deleted";
    /// As many go together.
    static constexpr size_t most_together = 1000;

    struct Removal {
        storage::Log::Place place;
        std::unique_ptr<Partition> partition;            // abandoned; null: it was offline
        base::Function<void(const base::Status&)> done;  // on the pool
    };

    /// The shards must outlive the work on their pool.
    Removals(io::Shards& shards, std::shared_ptr<LogDir> dir)
        : shards_(shards), dir_(std::move(dir)) {}

    void add(Removal);
    /// Of logs that are not open, at once; the outcome of each. Failures are logged. Blocks.
    std::vector<base::Status> remove_now(std::span<const storage::Log::Place>);

  private:
    void run_soon();
    /// One group, so that others who use the pool have their turn.
    void run();
    std::vector<Removal> take();
    /// Whether more has gathered. If not, the next add() begins anew.
    bool go_on();
    std::vector<base::Status> doom(std::span<const storage::Log::Place>);

    io::Shards& shards_;
    const std::shared_ptr<LogDir> dir_;
    std::mutex mutex_;  // the partitions of all shards wait in one line
    std::deque<Removal> waiting_;
    bool running_ = false;
};

}  // namespace replication

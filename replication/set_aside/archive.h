#pragma once
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "replication/set_aside/files.h"

namespace replication::set_aside {

/// Runs the work on one log directory's Files on the blocking pool. It uses at most one thread,
/// which leaves the others for the syncs that producers wait for. Requests queue on the first
/// shard, and those that run together share their directory syncs. Thread-safe.
class Archive : public std::enable_shared_from_this<Archive> {
  public:
    using Done = base::Function<void(base::Result<Copy>)>;

    /// Blocks. The shards must outlive the work on their pool.
    Archive(io::Shards&, const std::shared_ptr<LogDir>&);

    void set_options(Options);
    /// `done` runs on the pool, once the copy is durable or has failed.
    void add(Tail, Done done);
    /// Deletes a copy whose records stay in the log after all. Precedes later calls of add().
    void discard(std::string path);
    /// See Files::sweep. Does nothing if nothing was ever set aside. `now` is from
    /// io::trusted_clock.
    void sweep(base::TimestampMs now);
    Stats stats() const { return {bytes_, committed_records_}; }
    /// The size that further files may have together.
    uint64_t free_bytes() const { return files_.size_limit(max_bytes_, bytes_).bytes; }

  private:
    struct Work {
        std::vector<std::string> discards;
        std::optional<base::TimestampMs> sweep_at;
        std::vector<Tail> tails;
        std::vector<Done> callbacks;  // parallel to `tails`
    };

    /// Runs `change` on the first shard, and then starts what is queued.
    void enqueue(base::Function<void()> change);
    void start();
    void run(Work, const Options&);

    io::Shards& shards_;
    Files files_;  // used on the pool
    std::atomic<bool> in_use_;
    std::atomic<uint64_t> max_bytes_ = Options().max_bytes;
    std::atomic<uint64_t> bytes_ = 0;
    std::atomic<int64_t> committed_records_ = 0;
    // On the first shard:
    Options options_;
    Work queued_;
    bool running_ = false;
};

}  // namespace replication::set_aside

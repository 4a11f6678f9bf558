#pragma once
#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/throttle.h"
#include "common/io/shard.h"
#include "replication/dir_plan.h"
#include "replication/partitions.h"

namespace replication {

/// Moves this broker's replicas between its log directories, one at a time; see
/// storage/log_move.h. The queue lives on the first shard, and a move runs on its partition's
/// shard, which passes the copying to the pool. It must outlive the shards' work.
class DirMoves {
  public:
    DirMoves(io::Shards&, storage::Store&, Partitions&);
    ~DirMoves();

    /// Thread-safe. 0: unlimited.
    void set_rates(int64_t bytes_per_s, int64_t balancer_bytes_per_s) {
        bytes_per_s_ = bytes_per_s;
        balancer_bytes_per_s_ = balancer_bytes_per_s;
    }
    /// On the first shard. Runs `then` there once no move runs or waits. For one caller.
    void when_idle(base::Function<void()> then);

    // On the partition's shard:

    /// An operator's choice for an open partition. It replaces an earlier move, and is stored.
    void request(const base::TopicPartition&, size_t log_dir);
    /// The balancer's choice. Ignored if it is outdated, or would undo an operator's.
    void propose(const dir_plan::Move&, std::string reason);
    /// Cancels the move of a partition that is being deleted.
    void forget(const base::TopicPartition&);
    /// Whether an operator has chosen its directory.
    bool is_pinned(const base::TopicPartition&) const;
    std::vector<Partitions::Usage> future_usage(const io::Shard&) const;
    /// Call on each shard. A move in progress is dropped; the next start removes its copy.
    void stop(const io::Shard&);

  private:
    /// A move that waits or runs.
    struct Pending {
        size_t to = 0;
        std::string reason;
        uint64_t copied_bytes = 0;
        base::Offset copied_end = 0;
    };
    struct Local {
        absl::flat_hash_map<base::TopicPartition, Pending> pending = {};
        absl::flat_hash_set<base::TopicPartition> pinned = {};
        std::unique_ptr<io::Timer> timer = nullptr;  // of the running move
        bool stopped = false;
    };
    struct Job;
    using JobPtr = std::shared_ptr<Job>;

    // On the first shard:
    void enqueue(const base::TopicPartition&);
    void run_next();

    // On the partition's shard:
    Local& local(const base::TopicPartition&) const;
    void add(const base::TopicPartition&, size_t to, std::string reason);
    void unpin(const base::TopicPartition&);
    void begin(const base::TopicPartition&);
    /// The job's partition. Null if the job must not continue: then it has been ended.
    Partition* resume(const JobPtr&);
    void step(const JobPtr&);
    void step_later(const JobPtr&, int64_t delay_ms);
    void on_copied(const JobPtr&, const base::Result<uint64_t>& bytes);
    void try_switch(const JobPtr&);
    void fail(const JobPtr&, const base::Status&);
    void end(const JobPtr&);

    /// On the pool.
    base::Result<uint64_t> copy(const Job&, uint64_t max_bytes) const;

    io::Shards& shards_;
    storage::Store& store_;
    Partitions& partitions_;
    std::vector<std::unique_ptr<Local>> locals_;  // by shard
    std::atomic<int64_t> bytes_per_s_ = 0;
    std::atomic<int64_t> balancer_bytes_per_s_ = 0;
    base::Throttle throttle_;  // used only by the running move

    std::deque<base::TopicPartition> queue_;
    absl::flat_hash_set<base::TopicPartition> queued_;
    bool running_ = false;
    base::Function<void()> on_idle_;
};

}  // namespace replication

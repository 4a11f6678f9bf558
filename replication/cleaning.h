#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "replication/cleaning_options.h"
#include "storage/cleaner/pass.h"

namespace replication {

class Partition;
class Partitions;

/// Compacts this broker's logs one at a time, highest dirty ratio first; see
/// storage/cleaner/pass.h. Slow work runs in the background, in chunks. The cleaner lives on the
/// first shard, and posts to a partition's shard to use its log. It must outlive the shards' work.
class Cleaning {
  public:
    Cleaning(io::Shards&, Partitions&);
    ~Cleaning();

    /// Thread-safe. The first call starts the cleaner.
    void set_options(const CleaningOptions&);
    /// Thread-safe. No pass begins before this time of io::monotonic_clock; a running one goes on.
    void pause_until(base::InstantMs end) { paused_until_ = end; }
    /// Call on the first shard. No further work is started.
    void stop();
    /// Thread-safe.
    CleaningStats stats() const;

  private:
    /// The result of scanning the logs of one shard, or of all.
    struct ScanResult {
        std::optional<base::TopicPartition> best;
        size_t log_dir = 0;  // of `best`
        double best_ratio = 0;
        double max_ratio = 0;
        size_t damaged = 0;  // excludes logs whose last pass failed

        void add(const ScanResult&);
    };
    struct Job;
    /// Delays the next pass over a log whose last one failed or made no progress.
    struct Delay {
        base::InstantMs until = 0;
        bool failed = false;
    };
    using Delays = std::map<base::TopicPartition, Delay>;

    void schedule_scan(std::chrono::milliseconds);
    bool is_paused() const;
    void scan();
    ScanResult scan_shard(io::Shard&, const Delays&);
    void on_scan_result(const ScanResult&);

    // On the partition's shard:
    Partition* find_healthy(const base::TopicPartition&) const;
    void begin(const base::TopicPartition&, size_t log_dir, const CleaningOptions&);
    void on_step(const std::shared_ptr<Job>&, const base::Result<storage::cleaner::Pass::Step>&);
    void swap(const std::shared_ptr<Job>&, Partition&);
    void finish(const std::shared_ptr<Job>&, Partition&);
    void abandon(const std::shared_ptr<Job>&, const base::Status&);

    void throttle(const std::shared_ptr<Job>&);
    void end_throttle();
    void step(const std::shared_ptr<Job>&);
    void on_pass_ended(const base::TopicPartition&, std::optional<Delay>);

    io::Shards& shards_;
    io::Shard& home_;
    Partitions& partitions_;

    CleaningOptions options_;
    bool busy_ = false;
    bool stopped_ = false;
    std::optional<base::InstantMs> behind_since_;  // every scan since then found a log due
    std::unique_ptr<io::Timer> timer_;
    std::shared_ptr<Job> throttled_;  // the pass that waits for `timer_`
    size_t pending_shards_ = 0;       // shards that have not reported yet
    ScanResult scan_;
    Delays delays_;

    std::atomic<size_t> uncleanable_ = 0;
    std::atomic<int64_t> dirty_percent_ = 0;
    std::atomic<base::InstantMs> last_run_;
    std::atomic<base::InstantMs> paused_until_ = 0;
};

}  // namespace replication

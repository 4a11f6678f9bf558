#pragma once
#include <cstddef>
#include <limits>
#include <mutex>
#include <string>
#include <string_view>

#include "broker/access/principal.h"
#include "common/base/fair_queue.h"
#include "common/base/function.h"
#include "common/base/time_limit.h"
#include "common/io/process.h"
#include "common/io/shard.h"

namespace broker {

/// The name under which a client takes turns. Clients that have not logged in, or for which another
/// broker acts, are identified by `fallback`, such as their address.
std::string user_for_turns(const Principal*, std::string_view fallback);

/// Runs work whose cost a client controls on one thread, one job at a time. Users take turns by the
/// CPU time of their jobs. A job is not interrupted, so it must limit its own time. Thread-safe.
class FairWorker {
  public:
    struct Limits {
        /// See FairQueue::has_room().
        size_t max_waiting = std::numeric_limits<size_t>::max();
        base::InstantMs max_wait_ms = std::numeric_limits<base::InstantMs>::max();
    };
    /// Called exactly once: on the worker's thread with true, or on any thread with false if the
    /// queue is full, the job has waited too long, or the worker is stopping.
    using Job = base::Function<void(bool runs)>;

    /// `thread` must end before this is destroyed.
    FairWorker(io::Shard& thread, Limits limits,
               base::TimeLimit::Clock cpu_clock = io::thread_cpu_seconds)
        : thread_(thread), limits_(limits), cpu_clock_(std::move(cpu_clock)) {}

    void run(const std::string& user, Job);
    /// Rejects all jobs that have not begun.
    void stop();
    size_t waiting() const;
    /// For the time limits of jobs.
    const base::TimeLimit::Clock& cpu_clock() const { return cpu_clock_; }

  private:
    struct Waiting {
        Job job;
        base::InstantMs since = 0;
    };

    void run_next();

    io::Shard& thread_;
    const Limits limits_;
    const base::TimeLimit::Clock cpu_clock_;
    mutable std::mutex mutex_;  // jobs come from all shards
    base::FairQueue<Waiting> queue_;
    bool stopped_ = false;
};

}  // namespace broker

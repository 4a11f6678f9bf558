#pragma once
#include <cstddef>
#include <string>

#include "broker/shard/fair_worker.h"
#include "services/registry/core/schema_cache.h"

namespace broker::schemas {

/// The thread on which schemas are parsed and compared, one job at a time, so that they take at
/// most one core and the memory of one job. Users take turns. Thread-safe.
class Worker {
  public:
    static constexpr size_t kMaxWaiting = 256;
    static constexpr base::InstantMs kMaxWaitMs = 5000;
    /// A job gets this much CPU time. It is below kMaxWaitMs, so that the next user's job outlasts
    /// it.
    static constexpr double kMaxJobSeconds = 3;

    /// Called exactly once: on the worker's thread with its cache, which has the job's time limit,
    /// or on any thread with null if the queue is full, the job has waited too long, or the worker
    /// is stopping.
    using Job = base::Function<void(registry::SchemaCache*)>;

    /// `thread` must outlive the jobs.
    Worker(io::Shard& thread, const registry::Limits& limits,
           base::TimeLimit::Clock cpu_clock = io::thread_cpu_seconds)
        : jobs_(thread, {kMaxWaiting, kMaxWaitMs}, std::move(cpu_clock)), cache_(limits) {}

    /// `user` is from user_for_turns().
    void run(const std::string& user, Job);
    /// Rejects all jobs that have not begun.
    void stop() { jobs_.stop(); }
    size_t waiting() const { return jobs_.waiting(); }

  private:
    FairWorker jobs_;
    registry::SchemaCache cache_;  // on the thread
};

}  // namespace broker::schemas

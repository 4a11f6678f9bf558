#pragma once
#include <cstddef>
#include <mutex>

#include "base/function.h"
#include "io/shard.h"
#include "registry/core/schema_cache.h"

namespace broker::schemas {

/// The thread on which schemas are parsed and compared, one job at a time, so that they take at
/// most one core and the memory of one job. Thread-safe.
class Worker {
  public:
    static constexpr size_t kMaxWaiting = 256;
    static constexpr base::InstantMs kMaxWaitMs = 5000;

    /// Called exactly once: on the worker's thread with its cache, or on any thread with null if
    /// the queue is full, the job has waited too long, or the worker is stopping.
    using Job = base::Function<void(registry::SchemaCache*)>;

    /// `thread` must outlive the jobs.
    Worker(io::Shard& thread, const registry::Limits& limits) : thread_(thread), cache_(limits) {}

    void run(Job);
    /// Rejects all jobs that have not begun.
    void stop();
    size_t waiting() const;

  private:
    /// Returns false if the worker is stopping.
    bool dequeue();

    io::Shard& thread_;
    registry::SchemaCache cache_;  // on the thread
    mutable std::mutex mutex_;     // jobs come from all shards
    size_t waiting_ = 0;
    bool stopped_ = false;
};

}  // namespace broker::schemas

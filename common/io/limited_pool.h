#pragma once
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace io {

/// Runs work on the pool, but on a limited number of its threads, so that work that hangs leaves
/// the others free. Thread-safe.
class LimitedPool : public std::enable_shared_from_this<LimitedPool> {
  public:
    LimitedPool(Shards& shards, size_t max_running) : shards_(shards), max_running_(max_running) {}

    void run(base::Function<void()> work);

  private:
    void start(base::Function<void()> work);

    Shards& shards_;
    const size_t max_running_;
    std::mutex mutex_;
    size_t running_ = 0;
    std::deque<base::Function<void()>> queued_;
};

}  // namespace io

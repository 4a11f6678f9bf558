#pragma once
#include <atomic>
#include <cstddef>
#include <utility>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace io {

/// Calls `all_done` on `home` after `count` arrivals, which come from any shard.
class Barrier {
  public:
    Barrier(Shard& home, size_t count, base::Function<void()> all_done)
        : home_(home), left_(count), all_done_(std::move(all_done)) {
        if (count == 0) home_.post(std::move(all_done_));
    }
    void arrive() {
        if (left_.fetch_sub(1, std::memory_order_acq_rel) == 1) home_.post(std::move(all_done_));
    }

  private:
    Shard& home_;
    std::atomic<size_t> left_;
    base::Function<void()> all_done_;
};

}  // namespace io

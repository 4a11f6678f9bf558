#pragma once
#include <atomic>
#include <utility>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace share {

/// Wakes a fetch that waits for several share partitions. These hold it weakly, so destroying it
/// cancels the wait.
class Waiter {
  public:
    Waiter(io::Shard& home, base::Function<void()> callback)
        : home_(home), callback_(std::move(callback)) {}

    /// The first call posts the callback to its shard. From any thread.
    void wake() {
        if (!woken_.exchange(true)) home_.post(std::move(callback_));
    }

  private:
    io::Shard& home_;
    base::Function<void()> callback_;
    std::atomic<bool> woken_{false};
};

}  // namespace share

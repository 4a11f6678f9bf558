#pragma once
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace broker::linking {

using Continuation = base::Function<void()>;

/// Repeats asynchronous work, one run at a time, from the first call of run_now() on.
class SyncTask {
  public:
    /// Starts a run, which must not end inline. It ends with whether it has succeeded: after a
    /// failure, the next one starts within a second.
    using Run = std::function<void(base::Function<void(bool succeeded)>)>;

    SyncTask(io::Shard& shard, std::chrono::milliseconds interval, Run run)
        : shard_(shard), interval_(interval), run_(std::move(run)) {}

    /// Calls `done` after a run that starts after this call.
    void run_now(Continuation done = [] {});

  private:
    void start();

    io::Shard& shard_;
    const std::chrono::milliseconds interval_;
    const Run run_;
    std::vector<Continuation> waiting_;
    std::unique_ptr<io::Timer> timer_;
    bool running_ = false;
};

/// Runs `step` for each index below `count`, at most `width` at a time, and then `done`: inline if
/// `count` is 0. A step must not call its continuation inline.
void for_each_async(size_t count, size_t width, std::function<void(size_t, Continuation)> step,
                    Continuation done);

}  // namespace broker::linking

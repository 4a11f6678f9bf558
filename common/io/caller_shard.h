#pragma once
#include <chrono>
#include <memory>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/shard.h"

namespace io {

/// A shard without a thread, so that blocking code can use asynchronous code. Its event loop runs
/// on the calling thread, and only during the calls below. One thread uses it at a time. Its
/// streams and timers may be destroyed between those calls, and must be destroyed before the shard.
class CallerShard : public Shard {
  public:
    /// Fails with kResourceExhausted if the process is out of descriptors. A shard takes three.
    static base::Result<std::unique_ptr<CallerShard>> create();

    /// Runs `work` on the shard, and returns after it.
    virtual void execute(base::Function<void()> work) = 0;
    /// Runs the event loop until `is_done` holds or `timeout` has passed. Returns `is_done()`.
    virtual bool wait(const base::Function<bool() const>& is_done,
                      std::chrono::milliseconds timeout) = 0;
};

}  // namespace io

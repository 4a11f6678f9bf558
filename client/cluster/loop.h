#pragma once
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "common/base/function.h"
#include "common/base/time.h"

namespace client {

/// A thread that runs posted tasks, followed by its tick function.
class Loop {
  public:
    /// Returns the latest time at which it must run again.
    using Tick = base::Function<base::InstantMs()>;
    explicit Loop(Tick tick);
    ~Loop() { stop(); }

    /// Thread-safe. Tasks posted after stop() are dropped.
    void post(base::Function<void()> task);
    /// Schedules a tick; cheap if one is already pending. Thread-safe. State that the tick must see
    /// must have been written under a mutex that the tick locks.
    void wake();
    bool on_loop_thread() const;
    /// Joins the thread. Must not be called from it.
    void stop();

  private:
    void run();

    Tick tick_;
    std::mutex mutex_;
    std::condition_variable wakeup_;
    std::atomic<bool> woken_{true};
    bool stopped_ = false;
    std::vector<base::Function<void()>> posted_;
    std::thread thread_;
};

}  // namespace client

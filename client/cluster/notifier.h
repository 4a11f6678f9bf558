#pragma once
#include <condition_variable>
#include <cstdint>
#include <mutex>

#include "common/base/time.h"

namespace client {

/// Wakes a thread that waits for a response or a stream message.
class Notifier {
  public:
    void notify();
    /// The number of notifications so far.
    uint64_t count() const;
    /// Blocks until count() exceeds `seen`, or until the deadline.
    void wait(uint64_t seen, base::InstantMs deadline);

  private:
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    uint64_t count_ = 0;
};

}  // namespace client

#pragma once
#include <condition_variable>
#include <cstdint>
#include <mutex>

#include "base/time.h"

namespace client {

/// Rings when something has come of what one thread waits for: an answer, or a message of a stream.
class Bell {
  public:
    void ring();
    /// How often it has rung.
    uint64_t rings() const;
    /// Waits until it has rung more often than that, or until that time.
    void wait(uint64_t rings, base::InstantMs until);

  private:
    mutable std::mutex mutex_;
    std::condition_variable rung_;
    uint64_t rings_ = 0;
};

}  // namespace client

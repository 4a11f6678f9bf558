#pragma once
#include <chrono>
#include <cstddef>

#include "common/base/time.h"

namespace broker {

/// How long a client has kept the broker waiting while sending or reading a message. It counts
/// ticks, one per `interval`, rather than elapsed time: while the event loop is stalled, the client
/// can't make progress either. Pure.
class ClientDelay {
  public:
    static constexpr std::chrono::milliseconds interval{1000};

    void tick() { ms_ += interval.count(); }
    void reset() { ms_ = 0; }

    /// A large message gets more time, so that it can complete on a slow link.
    struct Limit {
        base::InstantMs timeout_ms;
        size_t bytes_per_second;
    };
    bool exceeds(const Limit& limit, size_t bytes) const {
        return ms_ > limit.timeout_ms +
                         static_cast<base::InstantMs>(bytes * 1000 / limit.bytes_per_second);
    }

  private:
    base::InstantMs ms_ = 0;
};

}  // namespace broker

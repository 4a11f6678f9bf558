#pragma once
#include <cstdint>
#include <map>
#include <mutex>

#include "common/base/throttle.h"
#include "common/base/time.h"
#include "common/base/uuid.h"

namespace broker::linking {

/// Applies each link's max.bytes.per.second to all shards of a broker together, as one shard may
/// have all of the traffic. Links without a limit never take the mutex while they fetch.
class RateLimits {
  public:
    /// Returns how long the link must wait until it has paid for these and all earlier bytes.
    int64_t spend(const base::Uuid& link, int64_t bytes_per_second, int64_t bytes,
                  base::InstantMs now) {
        if (bytes_per_second <= 0) return 0;
        const std::scoped_lock lock(mutex_);
        base::Throttle& throttle = throttles_[link];
        throttle.set_rate(bytes_per_second, now);
        throttle.spend(bytes, now);
        return throttle.wait_ms(now);
    }
    void forget(const base::Uuid& link) {
        const std::scoped_lock lock(mutex_);
        throttles_.erase(link);
    }

  private:
    std::mutex mutex_;
    std::map<base::Uuid, base::Throttle> throttles_;
};

}  // namespace broker::linking

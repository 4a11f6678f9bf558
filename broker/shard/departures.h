#pragma once
#include <optional>

#include "common/base/time.h"
#include "common/metadata/image.h"

namespace broker {

/// Tracks when a broker last left service, as seen by one shard. Pure.
class Departures {
  public:
    /// Called when `after` replaces `before`.
    void update(const metadata::Image& before, const metadata::Image& after, base::InstantMs now) {
        for (const auto& [id, broker_before] : before.brokers()) {
            if (!before.active(id)) continue;
            // A new epoch means that the broker restarted, even if it was never seen fenced.
            if (!after.active(id) || after.broker(id)->epoch != broker_before->epoch) last_ = now;
        }
    }
    bool any_since(base::InstantMs at) const { return last_ && *last_ >= at; }

  private:
    std::optional<base::InstantMs> last_;
};

}  // namespace broker

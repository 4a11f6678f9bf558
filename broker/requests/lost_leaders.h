#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <vector>

#include "broker/requests/leader_view.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/metadata/image.h"

namespace broker {

/// The brokers other than `self` that have gone out of service without a controlled shutdown.
std::vector<base::BrokerId> lost_brokers(const metadata::Image& before,
                                         const metadata::Image& after, base::BrokerId self);

/// A frozen broker keeps its connections open, and librdkafka refreshes leaders only when one
/// closes. This class decides when to notify this broker's connections of such a loss, so that
/// those of affected clients close (docs/decisions/0012-connections-end-to-refresh-metadata.md).
/// Used on the home shard.
class LostLeaders {
  public:
    /// Notifies the connections of a loss.
    using LossCallback = base::Function<void(const LostLeader&)>;
    /// `is_down` reports whether a broker has stopped listening on its address.
    LostLeaders(io::Shard& home, base::BrokerId self, base::Function<bool(base::BrokerId)> is_down,
                LossCallback on_loss);

    /// Called when new metadata takes effect.
    void changed(const metadata::Image& before, const metadata::Image& after);
    void stop();

    /// How long this broker waits before it notifies connections. Brokers are staggered, so that a
    /// client does not lose all its connections at the same time.
    static std::chrono::milliseconds stagger_delay(const metadata::Image&, base::BrokerId self);

  private:
    io::Shard& home_;
    const base::BrokerId self_;
    base::Function<bool(base::BrokerId)> is_down_;
    LossCallback on_loss_;
    std::map<base::BrokerId, std::unique_ptr<io::Timer>> timers_;
    bool stopped_ = false;
};

}  // namespace broker

#pragma once
#include <chrono>
#include <map>
#include <memory>
#include <vector>

#include "base/function.h"
#include "base/ids.h"
#include "broker/requests/leader_view.h"
#include "io/shard.h"
#include "metadata/image.h"

namespace broker {

/// In service before, and now neither that nor about to stop in order; without `self`.
std::vector<base::BrokerId> lost_brokers(const metadata::Image& before,
                                         const metadata::Image& after, base::BrokerId self);

/// A frozen broker keeps its connections open, and librdkafka looks for other leaders only when one
/// closes. Decides when this broker's connections learn of such a loss, so that those of affected
/// clients close (docs/decisions/0012-connections-end-to-refresh-metadata.md). On the home
/// shard.
class LostLeaders {
  public:
    /// Passes a loss to the connections.
    using End = base::Function<void(const LostLeader&)>;
    /// `gone`: whether nobody listens any more where a broker did.
    LostLeaders(io::Shard& home, base::BrokerId self, base::Function<bool(base::BrokerId)> gone,
                End end);

    /// The metadata that is in effect has changed.
    void changed(const metadata::Image& before, const metadata::Image& after);
    void stop();

    /// How long this broker lets others go first, so that a client that all of them have told does
    /// not lose all its connections at once.
    static std::chrono::milliseconds turn(const metadata::Image&, base::BrokerId self);

  private:
    io::Shard& home_;
    const base::BrokerId self_;
    base::Function<bool(base::BrokerId)> gone_;
    End end_;
    std::map<base::BrokerId, std::unique_ptr<io::Timer>> timers_;
    bool stopped_ = false;
};

}  // namespace broker

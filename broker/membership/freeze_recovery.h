#pragma once
#include "broker/membership/registration.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/event_loop.h"
#include "common/io/shard.h"
#include "common/io/watchdog.h"

namespace broker {

/// Returns a node to service after its watchdog has shut down its sockets. The controller has taken
/// it for dead, so its session ends before it listens again. Lives on the home shard.
class FreezeRecovery {
  public:
    /// `on_failure` is called if a port can't be reopened.
    FreezeRecovery(io::Shard& home, io::Watchdog&, Registration&,
                   base::Function<void(const base::Status&)> on_failure);

    base::Status start();
    /// Call it on the home shard before the registration is destroyed.
    void stop() { watch_.stop(); }

  private:
    void recover();

    io::Watchdog& watchdog_;
    Registration& registration_;
    base::Function<void(const base::Status&)> on_failure_;
    io::Watch watch_;
};

}  // namespace broker

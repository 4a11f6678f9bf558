#pragma once
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "client/cluster/links.h"
#include "client/cluster/notifier.h"
#include "common/base/time.h"

namespace client {

/// Sends the probes that Liveness schedules, on behalf of a producer, consumer or request that
/// waits for the cluster. All watchdogs of a cluster share one schedule. Not thread-safe.
class Watchdog {
  public:
    /// `wake` is called on a gRPC thread after a probe, while any broker is isolated.
    Watchdog(std::shared_ptr<Links>, std::function<void()> wake);
    /// Cancels its probes and waits for them: gRPC must not call back while the program exits.
    ~Watchdog();
    Watchdog(const Watchdog&) = delete;

    /// Sends a probe if one is due. Returns when to call it again.
    base::InstantMs probe(base::InstantMs interval_ms, base::InstantMs now);
    /// Updates the result of is_isolated(). Returns true if an address has become isolated.
    bool refresh();
    bool is_isolated(const std::string& address) const { return isolated_.contains(address); }

  private:
    const std::shared_ptr<Links> links_;
    const std::function<void()> wake_;
    const std::shared_ptr<Notifier> finished_ = std::make_shared<Notifier>();  // once per probe
    uint64_t started_ = 0;
    std::vector<std::weak_ptr<Call>> probes_;
    std::set<std::string> isolated_;
};

}  // namespace client

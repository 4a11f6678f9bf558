#pragma once
#include <chrono>
#include <memory>
#include <optional>

#include "base/function.h"
#include "broker/requests/call.h"
#include "io/shard.h"
#include "security/rights/quotas.h"

/// Quotas for calls that have no connection to mute: those over gRPC, and the console's.
namespace broker {

/// Holds a call back, before it has any effect, until the pause that its client owes is over. What
/// the client's other calls add to the pause meanwhile is left to later calls, so that none
/// starves.
class QuotaWait {
  public:
    /// `bytes`: the byte rate that applies beside request_percentage, if any. `call` outlives it.
    QuotaWait(const Call& call, std::optional<rights::Quota> bytes) : call_(call), bytes_(bytes) {}

    bool is_needed() const { return pause().count() > 0; }
    /// Calls `done(true)` once the pause is over or the quota has changed. `held`: the budget of
    /// which the call holds memory, if any; `done(false)` as soon as others wait for it.
    void start(const io::MemoryBudget* held, base::Function<void(bool)> done);
    void cancel() { timer_.reset(); }

  private:
    std::chrono::milliseconds pause() const;
    void poll(base::InstantMs until, const io::MemoryBudget* held, base::Function<void(bool)> done);

    const Call& call_;
    const std::optional<rights::Quota> bytes_;
    std::unique_ptr<io::Timer> timer_;
};

/// Charges the time of a scope to the client's request_percentage. A nested one charges nothing.
class RequestTime {
  public:
    explicit RequestTime(const CallPtr&);
    RequestTime(const RequestTime&) = delete;
    ~RequestTime();

  private:
    CallPtr call_;  // null: nothing is charged
    std::chrono::steady_clock::time_point began_;
};

}  // namespace broker

#pragma once
#include <chrono>
#include <memory>
#include <optional>

#include "broker/requests/call.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/security/rights/quotas.h"

/// Quotas for calls that have no connection to mute: those over gRPC, and the console's.
namespace broker {

/// Delays a call, before it has any effect, until its client's throttle time is over. Throttle time
/// that the client's other calls add in the meantime applies only to later calls, so that no call
/// starves.
class QuotaWait {
  public:
    /// `bytes` is the byte rate quota that applies besides request_percentage, if any. `call` must
    /// outlive this object.
    QuotaWait(const Call& call, std::optional<rights::Quota> bytes) : call_(call), bytes_(bytes) {}

    bool is_needed() const { return pause().count() > 0; }
    /// Calls `done(true)` once the pause is over or the quota has changed. If the call holds memory
    /// of the budget `held`, calls `done(false)` as soon as others wait for that budget.
    void start(const io::MemoryBudget* held, base::Function<void(bool)> done);
    void cancel() { timer_.reset(); }

  private:
    std::chrono::milliseconds pause() const;
    void poll(base::InstantMs until, const io::MemoryBudget* held, base::Function<void(bool)> done);

    const Call& call_;
    const std::optional<rights::Quota> bytes_;
    std::unique_ptr<io::Timer> timer_;
};

/// Charges the duration of a scope to the client's request_percentage. Nested scopes charge
/// nothing.
class RequestTime {
  public:
    explicit RequestTime(const CallPtr&);
    RequestTime(const RequestTime&) = delete;
    ~RequestTime();

  private:
    CallPtr call_;  // null: nothing is charged
    std::chrono::steady_clock::time_point started_at_;
};

}  // namespace broker

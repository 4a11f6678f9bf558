#pragma once
#include <utility>
#include <vector>

#include "common/base/function.h"

namespace broker {

/// A request that many callers share, with at most one in flight. Callers that arrive meanwhile
/// wait for the next one, since the pending response may predate what they need. Used by one shard.
class CoalescedRequest {
  public:
    /// `then` runs when a request that starts after this call completes. Returns true if the caller
    /// must send that request.
    [[nodiscard]] bool join(base::Function<void()> then) {
        if (stopped_) {
            then();
            return false;
        }
        const bool in_flight = !current_.empty();
        (in_flight ? next_ : current_).push_back(std::move(then));
        return !in_flight;
    }
    /// Runs the completed request's callbacks. Returns true if the caller must send another
    /// request.
    [[nodiscard]] bool complete() {
        auto done = std::exchange(current_, std::exchange(next_, {}));
        const bool again = !current_.empty();
        for (auto& then : done) then();
        return again;
    }
    /// Runs all pending callbacks. Later ones run inline.
    void stop() {
        stopped_ = true;
        for (auto* waiting : {&current_, &next_})
            for (auto& then : std::exchange(*waiting, {})) then();
    }

  private:
    std::vector<base::Function<void()>> current_;
    std::vector<base::Function<void()>> next_;
    bool stopped_ = false;
};

}  // namespace broker

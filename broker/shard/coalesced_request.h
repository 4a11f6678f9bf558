#pragma once
#include <utility>
#include <vector>

#include "base/function.h"

namespace broker {

/// A request that many callers share, with at most one in flight. Callers that arrive meanwhile
/// wait for the next one, since the pending response may predate what they need. Used by one shard.
class SharedQuestion {
  public:
    /// `then` runs when a request that starts after this call completes. Returns true if the caller
    /// must send that request.
    [[nodiscard]] bool join(base::Function<void()> then) {
        if (stopped_) {
            then();
            return false;
        }
        const bool out = !asked_.empty();
        (out ? next_ : asked_).push_back(std::move(then));
        return !out;
    }
    /// Runs the completed request's callbacks. Returns true if the caller must send another
    /// request.
    [[nodiscard]] bool answered() {
        auto done = std::exchange(asked_, std::exchange(next_, {}));
        const bool again = !asked_.empty();
        for (auto& then : done) then();
        return again;
    }
    /// Runs all pending callbacks. Later ones run inline.
    void stop() {
        stopped_ = true;
        for (auto* waiting : {&asked_, &next_})
            for (auto& then : std::exchange(*waiting, {})) then();
    }

  private:
    std::vector<base::Function<void()>> asked_;
    std::vector<base::Function<void()>> next_;
    bool stopped_ = false;
};

}  // namespace broker

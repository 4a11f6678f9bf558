#pragma once
#include <utility>
#include <vector>

#include "base/function.h"

namespace broker {

/// A question that many ask at once, and that is out once at a time. Who comes while it is out
/// waits for the next one, as the answer may be older than what they ask about. Of one shard.
class SharedQuestion {
  public:
    /// `then` runs once a question is answered that began later. Whether the caller is to ask it.
    [[nodiscard]] bool join(base::Function<void()> then) {
        if (stopped_) {
            then();
            return false;
        }
        const bool out = !asked_.empty();
        (out ? next_ : asked_).push_back(std::move(then));
        return !out;
    }
    /// Runs those who wait for the answer. Whether the caller is to ask again, for the others.
    [[nodiscard]] bool answered() {
        auto done = std::exchange(asked_, std::exchange(next_, {}));
        const bool again = !asked_.empty();
        for (auto& then : done) then();
        return again;
    }
    /// Nobody waits any more.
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

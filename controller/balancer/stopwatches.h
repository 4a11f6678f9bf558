#pragma once
#include <map>
#include <utility>

#include "common/base/time.h"

namespace balancer {

/// Measures for how long conditions have held without a break. The caller observes all that hold in
/// each round, and then ends the round.
template <class Key>
class Stopwatches {
  public:
    /// The time since the first of the consecutive rounds in which `key` was observed.
    base::InstantMs observe(const Key& key, base::InstantMs now) {
        const auto earlier = previous_.find(key);
        const auto since = earlier == previous_.end() ? now : earlier->second;
        current_.emplace(key, since);
        return now - since;
    }
    void end_round() { previous_ = std::exchange(current_, {}); }

  private:
    std::map<Key, base::InstantMs> previous_, current_;
};

}  // namespace balancer

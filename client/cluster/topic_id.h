#pragma once
#include <algorithm>
#include <vector>

#include "common/base/uuid.h"

namespace client {

/// The current id of a topic name. A topic that is deleted and recreated gets a new id, and state
/// of the old one does not carry over. Pure.
class TopicId {
  public:
    /// Returns false for the id of a deleted topic, which comes from a broker with stale metadata.
    bool update(const base::Uuid& id) {
        if (std::ranges::find(previous_, id) != previous_.end()) return false;
        if (id != current_ && !current_.is_zero()) previous_.push_back(current_);
        current_ = id;
        return true;
    }
    const base::Uuid& current() const { return current_; }

  private:
    base::Uuid current_;  // zero: unknown
    std::vector<base::Uuid> previous_;
};

}  // namespace client

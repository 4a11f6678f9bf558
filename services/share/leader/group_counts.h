#pragma once
#include <map>
#include <string>

#include "services/share/partition/events.h"

namespace share {

/// The delivery counts of each group on one shard. Clients choose the names, so groups beyond
/// `max_groups` share the empty name, and unused names expire.
class GroupCounts {
  public:
    static constexpr size_t max_groups = 1000;
    /// Leaves time to scrape the final counts.
    static constexpr base::InstantMs retention_ms = 300'000;

    DeliveryCounts& of(const std::string& group) {
        return groups_[groups_.size() < max_groups || groups_.contains(group) ? group : ""];
    }
    const std::map<std::string, DeliveryCounts>& all() const { return groups_; }

    void keep(const std::string& group) { unused_since_.erase(group); }
    /// Returns whether any names are left.
    bool expire(base::InstantMs now) {
        std::erase_if(groups_, [&](const auto& entry) {
            if (entry.first.empty()) return false;
            const auto since = unused_since_.try_emplace(entry.first, now).first;
            if (now - since->second < retention_ms) return false;
            unused_since_.erase(since);
            return true;
        });
        return !unused_since_.empty();
    }

  private:
    std::map<std::string, DeliveryCounts> groups_;
    std::map<std::string, base::InstantMs> unused_since_;
};

}  // namespace share

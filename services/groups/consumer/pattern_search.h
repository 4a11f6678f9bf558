#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/regex.h"
#include "services/groups/cluster.h"
#include "services/groups/effects.h"

namespace groups::consumer {

/// Why a subscription pattern is rejected: its syntax, or the cost of compiling it.
std::optional<std::string> pattern_error(const std::string& pattern);

/// Finds the topics that match a pattern, in steps of bounded work. Pure.
class PatternSearch {
  public:
    PatternSearch(std::string pattern, TopicFilter may_describe);

    /// Returns true when all topics have been tried.
    bool step(const Cluster&);

    const std::string& pattern() const { return pattern_; }
    /// The matches so far, ascending.
    const std::vector<std::string>& topics() const { return topics_; }

  private:
    std::string pattern_;
    TopicFilter may_describe_;
    base::Result<base::Regex> regex_;
    std::string last_tried_;
    std::vector<std::string> topics_;
};

}  // namespace groups::consumer

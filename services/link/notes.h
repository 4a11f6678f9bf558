#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"

namespace links {

/// Problems for an operator, grouped by reason. The text has a bounded size and is valid UTF-8,
/// whatever the source has sent.
class Notes {
  public:
    /// `subject` names a topic, partition or group; it may be empty.
    void add(std::string_view reason, std::string_view subject = {});
    void add(const Notes&);

    bool empty() const { return reasons_.empty(); }
    /// "still written at the source: a-0, a-1 and 7 more; not yet copied: b-0"
    std::string text() const;

  private:
    struct Reason {
        std::string text;
        std::vector<std::string> subjects;
        size_t omitted = 0;
    };

    /// Null if there are too many reasons already.
    Reason* find_or_add(std::string_view reason);

    std::vector<Reason> reasons_;  // in the order of their first appearance
    bool truncated_ = false;
};

using NotesByTopic = std::map<std::string, Notes>;

/// A partition by its topic's name, which is the same in both clusters.
struct NamedPartition {
    std::string topic;
    base::PartitionIndex index = 0;

    std::string text() const { return topic + "-" + std::to_string(index); }
    auto operator<=>(const NamedPartition&) const = default;
};

}  // namespace links

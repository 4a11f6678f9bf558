#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace controller {

/// The wall clocks that nodes have recently reported to the active controller. Not replicated.
class Clocks {
  public:
    static constexpr base::InstantMs max_age_ms = 10'000;

    struct ClusterTime {
        base::TimestampMs time = 0;
        bool by_majority = false;
    };

    void report(base::BrokerId, base::TimestampMs wall, base::InstantMs now);
    bool has_reported(base::BrokerId id) const { return readings_.contains(id); }

    /// The latest time that most of the reported clocks have reached. If at most half of `nodes`
    /// have reported, the earliest clock. Call report() first.
    ClusterTime cluster_time(size_t nodes, base::InstantMs now) const;
    /// The same with the doubt on the other side, for the start of a period that must not end
    /// early: the earliest time that most clocks have not passed, or else the latest clock.
    base::TimestampMs latest_cluster_time(size_t nodes, base::InstantMs now) const;
    /// A sentence for each clock that is off.
    std::vector<std::string> problems(size_t nodes) const;

  private:
    struct Reading {
        base::TimestampMs offset = 0;  // from the controller's monotonic clock
        base::InstantMs at = 0;
    };
    std::vector<base::TimestampMs> sorted_offsets() const;

    std::map<base::BrokerId, Reading> readings_;
};

}  // namespace controller

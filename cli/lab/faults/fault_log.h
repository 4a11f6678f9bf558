#pragma once
#include <cstdint>
#include <vector>

#include "cli/lab/faults/target.h"
#include "cli/lab/report/run.h"

namespace lab {

/// Derives from the lab's actions when each broker had a fault. Times are those of Run.
///
/// A broker is free of a fault from the moment that the lab undoes it, so the time that it takes to
/// start is the cluster's own. A broker that has lost data must also be in sync again.
class FaultLog {
  public:
    /// Call this before each action, whether it injects a fault or undoes one.
    void on_action(const ActionRequest&, double now);
    /// All replicas are in sync.
    void on_in_sync(double now);
    /// Another cluster took over. No broker could serve meanwhile, and no fault is left.
    void on_replacement(const std::vector<int32_t>& brokers, Interval);

    std::vector<BrokerFault> faults() const;

  private:
    struct Entry {
        BrokerFault fault;
        FaultAction remedy = FaultAction::start;
        std::vector<int32_t> others{};  // of a cut
        bool lacks_data = false;
        bool is_undone = false;
    };

    void begin(const ActionRequest&, FaultAction remedy, double now);
    void undo(const ActionRequest&, FaultAction remedy, double now);

    std::vector<Entry> entries_;
};

}  // namespace lab

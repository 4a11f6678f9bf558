#pragma once
#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "base/status.h"
#include "lab/cluster/watch.h"
#include "lab/live/screen.h"
#include "lab/live/view.h"
#include "lab/load/load.h"
#include "lab/report/numbers.h"
#include "lab/run/machine_monitor.h"

namespace cli::trial {

/// Looks at the load and at the leaders while the run goes on: shows them, and keeps how long
/// acknowledgements took, slice by slice.
class Recorder {
  public:
    struct Slice {
        double from = 0, until = 0;  // seconds since the load began
        load::Histogram latencies;
        uint64_t failed = 0;
    };

    /// `total`: how many seconds it will take, if that is known.
    Recorder(load::Load&, const Watch&, Screen&, int32_t min_isr, double total);
    ~Recorder();
    Recorder(const Recorder&) = delete;

    /// What is being done now.
    void doing(const std::string& what);
    /// A fault comes: how partitions paused until then is what is usual here.
    void expect_fault();

    int64_t began_ns() const { return began_ns_; }
    /// Seconds since the load began: now, or at a moment of the monotonic clock.
    double now() const;
    double at(int64_t ns) const;
    /// kResourceExhausted: what clients see can't be written down any more. The screen has told it,
    /// and what is lost by it; a signal to this process ends the run.
    base::Status history();
    /// Ends it, and gives all slices.
    const std::vector<Slice>& finish();
    /// Only after finish().
    const lab::Machine& machine() const { return monitor_.machine(); }

  private:
    void go_on();
    void take_slice();
    void write_history();
    void show();
    lab::View::Partition look(size_t partition, const Told&, int64_t now_ns);

    load::Load& load_;
    const Watch& watch_;
    Screen& screen_;
    const int32_t min_isr_;
    const int64_t began_ns_;
    std::vector<Slice> slices_;
    MachineMonitor monitor_;
    uint64_t failed_before_ = 0;
    std::vector<double> longest_still_;  // by partition
    bool knows_usual_ = false;
    /// What waits for less does not stand still. Until a fault comes nobody knows what is usual.
    std::atomic<double> least_still_seconds_{lab::always_notable_seconds};
    std::mutex mutex_;  // others tell what is being done, and ask for the history
    lab::View view_;
    base::Status history_;
    std::atomic<bool> end_{false};
    std::thread thread_;
};

}  // namespace cli::trial

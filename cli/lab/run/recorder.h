#pragma once
#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "cli/lab/cluster/watch.h"
#include "cli/lab/live/live_view.h"
#include "cli/lab/live/view.h"
#include "cli/lab/load/load.h"
#include "cli/lab/report/numbers.h"
#include "cli/lab/run/machine_monitor.h"
#include "common/base/status.h"

namespace lab {

/// Samples the load and the leaders during a run. It updates the live view, and records
/// acknowledgement latencies in time slices.
class Recorder {
  public:
    struct Slice {
        double from = 0, until = 0;  // seconds since the load began
        load::Histogram latencies;
        uint64_t failed = 0;
    };

    /// `total` is the expected duration in seconds, or 0 if unknown.
    Recorder(load::Load&, const Watch&, LiveView&, int32_t min_isr, double total);
    ~Recorder();
    Recorder(const Recorder&) = delete;

    /// Sets the activity that the live view shows.
    void set_activity(const std::string& what);
    /// Call this before a fault. The pauses before the first call become the baseline for stalls.
    void expect_fault();

    int64_t began_ns() const { return began_ns_; }
    /// Seconds since the load began: now, or at a time on the monotonic clock.
    double now() const;
    double at(int64_t ns) const;
    /// kResourceExhausted: the history can no longer be written. The recorder has then printed the
    /// error and its consequences, and signaled this process to end the run.
    base::Status history_status();
    /// Stops recording, and returns all slices.
    const std::vector<Slice>& finish();
    /// Only after finish().
    const Machine& machine() const { return monitor_.machine(); }

  private:
    void sample_loop();
    void take_slice();
    void write_history();
    void show();
    View::Partition partition_view(size_t partition, const PartitionState&, int64_t now_ns);

    load::Load& load_;
    const Watch& watch_;
    LiveView& screen_;
    const int32_t min_isr_;
    const int64_t began_ns_;
    std::vector<Slice> slices_;
    MachineMonitor monitor_;
    uint64_t failed_before_ = 0;
    std::vector<double> longest_stall_;  // by partition
    bool has_baseline_ = false;
    /// A shorter wait is not a stall. The baseline is unknown until the first fault.
    std::atomic<double> min_stall_seconds_{always_notable_seconds};
    std::mutex mutex_;  // other threads set the activity and read the history's status
    View view_;
    base::Status history_status_;
    std::atomic<bool> end_{false};
    std::thread thread_;
};

}  // namespace lab

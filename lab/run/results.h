#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "lab/checker/checker.h"
#include "lab/cluster/watch.h"
#include "lab/report/run.h"
#include "lab/run/recorder.h"

namespace cli::trial {

/// Observations collected during a run.
struct Notes {
    std::string topic;     // the topic of the load
    int64_t began_ns = 0;  // the origin of the run's times, on the monotonic clock
    int32_t min_isr = 1;
    std::vector<Recorder::Slice> slices;
    std::vector<std::vector<Watch::Change>> leaders;  // by partition
};

/// Fills in the partitions, latencies, fault impacts and anomalies of `run` from the observations
/// and the checker's report. Its steps, duration, setup and machine must already be set.
void account(const lab::Report& report, const Notes& notes, lab::Run& run);

}  // namespace cli::trial

#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "lab/checker/checker.h"
#include "lab/cluster/watch.h"
#include "lab/report/run.h"
#include "lab/run/recorder.h"

namespace cli::trial {

/// What was seen while the run went on.
struct Notes {
    std::string topic;     // of the load
    int64_t began_ns = 0;  // by the monotonic clock: from then on seconds count
    int32_t min_isr = 1;
    std::vector<Recorder::Slice> slices;
    std::vector<std::vector<Watch::Change>> leaders;  // by partition
};

/// Fills in partitions, latencies, what each fault did and anomalies, from the notes and from what
/// the check of the histories found. `run` has its steps, length, set-up and machine already.
void account(const lab::Report& report, const Notes& notes, lab::Run& run);

}  // namespace cli::trial

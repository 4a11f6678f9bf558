#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/lab/checker/checker.h"
#include "cli/lab/cluster/watch.h"
#include "cli/lab/report/run.h"
#include "cli/lab/run/recorder.h"

namespace lab {

/// Observations collected during a run.
struct Observations {
    std::string topic;     // the topic of the load
    int64_t began_ns = 0;  // the origin of the run's times, on the monotonic clock
    int32_t min_isr = 1;
    std::vector<Recorder::Slice> slices;
    std::vector<std::vector<Watch::Change>> leaders;  // by partition
    std::map<std::string, std::string> libraries;     // by kind of client
    std::string shown_topic = "lab";                  // the name of the topic in the report
};

/// Fills in the partitions, latencies, fault impacts and anomalies of `run` from the observations
/// and the checker's report. Its steps, duration, setup, machine, voters and broker faults must
/// already be set.
void fill_results(const Report& report, const Observations& observations, Run& run);

}  // namespace lab

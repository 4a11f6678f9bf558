#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/lab/faults/platform.h"
#include "cli/lab/load/program_records.h"
#include "cli/lab/report/run.h"
#include "cli/lab/scenario/scenario.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"

namespace lab {

/// A user's program that reads one topic, and writes a record to another for each that it reads.
struct ProgramSettings {
    std::vector<std::string> command;
    std::string input_topic;
    std::shared_ptr<load::ProgramRecords> records;  // knows the output topic
    OutputRules rules;
};

struct Settings {
    Scenario scenario;
    double minutes = 0;  // the scenario repeats until this time has passed
    /// Stop after `minutes` even in mid-scenario, as soon as no fault is active.
    bool ends_on_time = false;
    uint64_t seed = 0;
    std::string command;  // the command line that repeats the run
    std::string keep;     // a folder for all files, which is kept; empty: a temporary one
    /// An external cluster. If unset, the lab starts one.
    std::optional<cli::Common> against;
    std::optional<Platform> platform;  // that runs the external cluster, if known
    bool native = false;               // non-transactional clients are Moldau's, not librdkafka
    bool python = false;               // with `native`: the Python client instead of the C++ one
    std::optional<ProgramSettings> program;  // it replaces the lab's consumers
};

/// A run, with its verdict.
struct Finished {
    Run run;
    std::string kept;  // the folder with logs, data and histories; empty: it was not kept
};

/// Starts a cluster (unless one is given) and a load, executes the scenario under a live view, and
/// checks what clients saw. A signal ends the run with the results so far. It fails only if there
/// is nothing to report. If the cluster does not start, or a signal arrives before the load
/// (kCancelled), nothing is left behind. A later failure names the folder with the logs and data.
base::Result<Finished> run_scenario(const Settings& settings);

}  // namespace lab

#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "base/status.h"
#include "cli/terminal/common.h"
#include "lab/faults/platform.h"
#include "lab/report/run.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {

struct Settings {
    lab::Scenario scenario;
    double minutes = 0;  // the scenario is repeated until they are over
    /// Then it ends even in the middle, as soon as no fault goes on.
    bool ends_on_time = false;
    uint64_t seed = 0;
    std::string command;  // that repeats the run
    std::string keep;     // the folder for everything, which stays; empty: a temporary one
    /// A cluster that runs already; nothing: the lab starts one.
    std::optional<Common> against;
    std::optional<Platform> platform;  // that runs it, if that is known
    bool native = false;  // clients without transactions are Moldau's own, not librdkafka
    bool python = false;  // with `native`: the Python client instead of the C++ one
};

/// A run, with its verdict.
struct Finished {
    lab::Run run;
    std::string kept;  // the folder with logs, data and histories; empty: it was not kept
};

/// Starts a cluster, unless there is one, and a load, carries out the scenario, and checks what
/// clients saw; shows it meanwhile. A signal ends it with what was seen until then. It fails where
/// there is nothing to tell: the cluster does not start, or a signal comes before the load
/// (kCancelled), and nothing is left behind; or something breaks later, and names the folder with
/// what there is.
base::Result<Finished> run(const Settings& settings);

}  // namespace cli::trial

#pragma once
#include <cstdint>
#include <string>

#include "base/status.h"
#include "lab/checker/checker.h"
#include "lab/report/run.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {

/// How a run ended, beside what clients saw.
struct Ending {
    base::Status status;       // as Conductor::run() has it
    std::string failed;        // the line that failed first; empty: none did
    bool is_foreign = false;   // the lab did not start the brokers
    uint64_t stuck = 0;        // clients of Moldau's own that did not read to the end
    bool cut_short = false;    // by a signal: nobody was to read to the end
    std::string leaderless{};  // as LeaderlessTimer::finding() has it
};

/// Measures what was expected, and gives the verdict and why. `run` has all that account() fills
/// in.
void judge(const lab::Scenario&, const lab::Report&, const Ending&, lab::Run& run);

}  // namespace cli::trial

#pragma once
#include <string>

#include "cli/lab/report/html.h"
#include "cli/lab/report/run.h"

namespace lab {

/// Faults, each partition's leaders, ISR and outages, the rate and the latencies over one time
/// axis. Positions are relative to its width, so a browser can stretch it without a script.
Html timeline(const Run&);
/// The CSS class with a broker's colour in the timeline, such as "b2".
std::string colour_class(const Run&, int32_t broker);

}  // namespace lab

#pragma once
#include <set>
#include <string>

#include "cli/records/acquired_records.h"
#include "cli/records/consume_loop.h"

namespace cli {

struct ShareOptions {
    std::string group;
    std::set<std::string> topics;
    Acknowledgement outcome = Acknowledgement::accept;  // of the printed records
    bool exit_when_idle = false;
};

/// Like consume_records(), as a member of a share group. A record is acknowledged only after it has
/// been written; the others are released.
base::Status consume_shared(const Common& common, const ShareOptions& options,
                            RecordPrinter& printer, Signals& signals, const ConsumeLimits& limits);

}  // namespace cli

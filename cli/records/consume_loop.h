#pragma once
#include <chrono>
#include <cstdint>
#include <optional>

#include "cli/records/printer.h"
#include "cli/records/source.h"
#include "cli/terminal/signals.h"

namespace cli {

struct ConsumeLimits {
    std::optional<int32_t> count{};        // maximum number of printed records
    std::optional<double> idle_seconds{};  // without any record; then kDeadlineExceeded
};

/// Polls and prints until the source is finished, a limit is reached, a signal arrives, or standard
/// output is closed. The last two are not failures.
base::Status consume_records(RecordSource& source, RecordPrinter& printer, Signals& signals,
                             const ConsumeLimits& limits);

}  // namespace cli

#pragma once
#include <cstdint>
#include <optional>

#include "cli/partitions/moves.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"

namespace cli {

/// How moves are to go.
struct Pace {
    std::optional<int64_t> throttle;  // bytes a second
    std::optional<double> within_seconds;
    bool wait = false;

    /// A throttle has to be taken off in the end.
    bool waits() const { return wait || within_seconds || throttle; }
};

/// Begins the moves, and waits until they are there if that is asked for; tells meanwhile how far
/// they are. kDeadlineExceeded: not within the time. kCancelled: by a signal. They go on then.
base::Status carry_out(const Common&, const Moves&, const Pace&);

}  // namespace cli

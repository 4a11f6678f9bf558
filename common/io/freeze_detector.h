#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/time.h"

namespace io {

/// Fields of /proc/PID/status; see proc(5).
struct ProcessStatus {
    bool stopped = false;  // by a signal or a debugger
    bool dumping_core = false;
    uint64_t context_switches = 0;  // of its first thread
    int descriptor_slots = 0;       // every descriptor is below this

    /// A missing field keeps its default. Does not allocate.
    static ProcessStatus parse(std::string_view text);
};

/// Tells from samples of its status since when a process has been stopped without a break. A
/// process that only waits for a processor or a disk is not stopped.
class FreezeDetector {
  public:
    /// Nothing if it runs, or if this freeze has been handled.
    std::optional<base::InstantMs> frozen_since(const ProcessStatus&, base::InstantMs now);
    void set_handled() { handled_ = true; }

  private:
    std::optional<base::InstantMs> since_;
    uint64_t context_switches_ = 0;
    bool handled_ = false;
};

}  // namespace io

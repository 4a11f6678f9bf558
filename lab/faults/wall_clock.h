#pragma once
#include <string>
#include <utility>

#include "base/status.h"

namespace lab {

/// The wall clock of one broker, which clock_shim.cc shifts by the offset in CLOCK_SHIM_FILE.
class WallClock {
  public:
    explicit WallClock(std::string path) : path_(std::move(path)) {}

    const std::string& path() const { return path_; }
    /// Creates the file with an offset of 0. Call this before the broker starts and maps it.
    base::Status make() const;
    /// Sets the offset from the machine's clock.
    base::Status move(double seconds) const;
    /// Whether the broker has read the clock since it was moved.
    bool was_read() const;

  private:
    std::string path_;
};

}  // namespace lab

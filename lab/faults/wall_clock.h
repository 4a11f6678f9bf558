#pragma once
#include <string>
#include <utility>

#include "base/status.h"

namespace cli::trial {

/// The wall clock of one broker, as clock_shim.cc moves it: by the file that CLOCK_SHIM_FILE names.
class WallClock {
  public:
    explicit WallClock(std::string path) : path_(std::move(path)) {}

    const std::string& path() const { return path_; }
    /// Makes the file, with the machine's own time. Before the broker starts, which keeps it open.
    base::Status make() const;
    /// So far from the machine's own time.
    base::Status move(double seconds) const;
    /// Whether the broker has read it since it was moved.
    bool was_read() const;

  private:
    std::string path_;
};

}  // namespace cli::trial

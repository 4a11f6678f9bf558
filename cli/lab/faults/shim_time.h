#pragma once
#include <string>
#include <utility>

#include "common/base/status.h"

namespace lab {

/// A time that the lab passes to a shim of one broker, in a file that the shim maps: the offset of
/// the wall clock, or the delay of DNS lookups.
class ShimTime {
  public:
    explicit ShimTime(std::string path) : path_(std::move(path)) {}

    const std::string& path() const { return path_; }
    /// Creates the file with a time of 0. Call this before the broker starts and maps it.
    base::Status make() const;
    base::Status set(double seconds) const;
    /// Whether the shim has applied the time since it was set.
    bool was_applied() const;

  private:
    std::string path_;
};

}  // namespace lab

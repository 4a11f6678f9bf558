#pragma once
#include <absl/container/flat_hash_map.h>

#include <cstdint>
#include <functional>
#include <string>

#include "io/disk.h"

namespace storage::journal {

/// Writes the segments' dirty pages in small chunks with pauses. Flushing them in one go would
/// stall the journal's syncs until the disk is done.
class WriteOut {
  public:
    void add(const std::string& path, uint64_t from, uint64_t to);
    /// Returns early when `urgent` returns true. Write errors are left for a later sync to report.
    /// Blocks.
    void run(io::Disk&, const std::function<bool()>& urgent) const;

  private:
    struct Range {
        uint64_t from = 0;
        uint64_t to = 0;
    };
    absl::flat_hash_map<std::string, Range> files_;  // by path
};

}  // namespace storage::journal

#pragma once
#include <absl/container/flat_hash_map.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/io/disk.h"

namespace storage::journal {

/// Runs a step of disk work, and then sleeps so that the work takes a third of the disk's time.
base::Status run_paced(const std::function<base::Status()>& step);

/// Writes the segments' dirty pages one small chunk at a time. Flushing them in one go would stall
/// the journal's syncs until the disk is done. Write errors are left for a later sync to report.
class WriteOut {
  public:
    static constexpr uint64_t chunk_bytes = uint64_t{256} << 10;

    void add(const std::string& path, uint64_t from, uint64_t to);
    /// Whether a file has reached the end of a chunk. Chunks start at multiples of their size.
    bool has_chunks() const { return !with_chunks_.empty(); }
    /// Removes and returns the ranges of those files, except for the chunks that are still filling.
    WriteOut take_chunks();

    /// Pauses after each chunk, and returns early when `urgent` returns true. Blocks.
    void run(io::Disk&, const std::function<bool()>& urgent) const;
    /// For chunks that are written as they fill, which spaces them out already. Blocks.
    void run_without_pauses(io::Disk&) const;

  private:
    struct Range {
        uint64_t from = 0;
        uint64_t to = 0;

        bool ends_a_chunk() const { return to / chunk_bytes > from / chunk_bytes; }
    };

    void write(io::Disk&, const std::function<bool()>& urgent, bool pauses) const;

    absl::flat_hash_map<std::string, Range> files_;  // by path
    std::vector<std::string> with_chunks_;           // paths
};

}  // namespace storage::journal

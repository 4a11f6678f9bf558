#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/segment.h"

namespace storage {

/// The heads of the index files of a log's closed segments, in one row of the store, so that a
/// start need not open those files. It is only a cache: a start uses an entry if the segment still
/// has that size and that end, and has an index file.
class SegmentSummaries {
  public:
    struct Entry {
        SegmentSummary summary;
        uint32_t index_entries = 0;
    };

    /// Whether the row is worth writing again, as so many of all segments are not in it. The work
    /// for each segment is bounded, however long the log grows.
    static bool is_due(size_t missing, size_t all);
    /// Leaves out the segments without an index file.
    static std::string serialize(std::span<const std::unique_ptr<Segment>>);
    /// Empty if the row is damaged, or was written by a newer version.
    static SegmentSummaries parse(std::string_view);

    /// Null if there is none.
    const Entry* find(base::Offset base) const;

  private:
    std::vector<Entry> entries_;  // by base offset
};

}  // namespace storage

#pragma once
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "storage/cleaner/gap.h"
#include "storage/cleaner/pass.h"
#include "storage/cleaner/stream.h"
#include "storage/segment.h"

namespace storage::cleaner {

/// Writes the surviving batches of a group into one segment. Writes nothing until a batch changes,
/// unless there are several segments to merge. The file is removed unless finish() returns it.
class Writer {
  public:
    /// The source must outlive the writer.
    Writer(const Source&, const Group&);
    ~Writer();

    /// Starts writing even if no batch changes, as a merge requires.
    base::Status begin();
    /// Adds the next batch; `kept` is its replacement.
    base::Status add(const kafka::BatchView&, base::View kept);
    /// Call after the last batch.
    base::Status close_gap();

    /// Whether the batches before the first change still need copying. If so, call catch_up()
    /// repeatedly before anything else.
    bool is_behind() const { return before_.has_value(); }
    /// Copies one chunk, and returns its size in bytes.
    base::Result<uint64_t> catch_up();

    /// The complete, synced segment, or null if it would equal its source.
    base::Result<std::unique_ptr<Segment>> finish();

  private:
    base::Status write(base::View batches);
    base::Status flush();
    base::Status append(base::View batches);

    const Source& source_;
    const size_t first_;
    const base::TimestampMs written_at_;  // of the newest source
    std::unique_ptr<Segment> segment_;    // null until the first change
    uint64_t unchanged_ = 0;              // leading bytes of the first source that are kept as is
    std::optional<BatchStream> before_;
    Gap gap_;
    base::Bytes pending_;
};

}  // namespace storage::cleaner

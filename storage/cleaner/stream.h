#pragma once
#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/io/disk.h"
#include "common/kafka/records/batch.h"

namespace storage::cleaner {

/// Reads the batches of a segment file in order, and verifies their checksums. Buffers one chunk of
/// the file, or one batch if that is larger.
class BatchStream {
  public:
    /// Reads [from, to) of the file, which must outlive the stream. `from` is a batch boundary.
    BatchStream(const io::File&, uint64_t from, uint64_t to);

    /// Moves to the next batch; false at `to`. Damage yields kDataLoss with its position.
    base::Result<bool> next();
    /// Valid until next().
    const kafka::BatchView& batch() const { return batch_; }

  private:
    /// Buffers at least `size` bytes from `position_`, or as many as remain.
    base::Result<base::View> fill(size_t size);

    const io::File& file_;
    uint64_t position_;
    uint64_t to_;
    base::Bytes buffer_;
    uint64_t buffer_at_ = 0;
    size_t buffered_ = 0;
    base::Offset expected_ = -1;  // base offset of the next batch; -1: any
    kafka::BatchView batch_{{}};
};

}  // namespace storage::cleaner

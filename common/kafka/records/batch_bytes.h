#pragma once
#include <cstddef>
#include <cstdint>
#include <span>

#include "common/base/bytes.h"
#include "common/base/pieces.h"

namespace kafka {

/// A view of one batch whose records may be split across buffers, as gRPC delivers them. The
/// buffers must outlive it.
class BatchBytes {
  public:
    /// A contiguous batch.
    BatchBytes(base::MutableView whole) : front_(whole), size_(whole.size()) {}
    BatchBytes(base::Bytes& whole) : BatchBytes(base::MutableView(whole)) {}
    /// A writable header and read-only records.
    BatchBytes(base::MutableView header, std::span<const base::View> records);

    /// The header, and any bytes contiguous with it. A BatchView or BatchEditor over it is valid
    /// for the header's fields.
    base::MutableView front() const { return front_; }
    /// The buffers after front().
    std::span<const base::View> rest() const { return rest_; }
    size_t size() const { return size_; }
    /// Requires a complete header.
    base::Pieces records() const;
    /// Computes the checksum that the header should contain.
    uint32_t checksum() const;
    base::Bytes joined() const;

  private:
    base::MutableView front_;
    std::span<const base::View> rest_;
    size_t size_;
};

}  // namespace kafka

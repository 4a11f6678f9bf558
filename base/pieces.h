#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "base/bytes.h"

namespace base {

/// A view of a byte sequence that is split across several buffers, as gRPC delivers a long message.
/// Cheap to copy.
class Pieces {
  public:
    Pieces() = default;
    /// Views a single buffer.
    Pieces(View whole) : first_(whole), size_(whole.size()) {}
    /// `pieces` must outlive this view.
    explicit Pieces(std::span<const View> pieces);

    size_t size() const { return size_; }
    /// The longest contiguous prefix; empty only if the view is empty.
    View first() const { return first_; }
    bool empty() const { return size_ == 0; }
    /// The first `size` bytes if they are contiguous. Requires `size <= size()`.
    std::optional<View> in_place(size_t size) const;
    /// Fills `to` with the first bytes. Requires `to.size() <= size()`.
    void copy(MutableView to) const;
    /// All bytes as one view: in place if they are contiguous, otherwise copied to `memory`.
    View whole(Bytes& memory) const;
    /// Removes and returns the first `size` bytes. Requires `size <= size()`.
    Pieces take(size_t size);

  private:
    void skip(size_t size);
    void find_first();

    View first_;                  // empty only if there are no bytes
    std::span<const View> next_;  // after first_; the last may extend beyond this view
    size_t size_ = 0;
};

/// Consumes a 64-bit varint; nullopt if it is truncated or too long.
std::optional<uint64_t> take_varint(Pieces& in);

uint32_t crc32c(Pieces);

}  // namespace base

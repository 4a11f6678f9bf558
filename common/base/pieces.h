#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "common/base/bytes.h"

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
    View whole(Bytes& memory) const { return first_.size() == size_ ? first_ : join(memory); }
    /// Removes and returns the first `size` bytes. Requires `size <= size()`.
    Pieces take(size_t size) {
        Pieces out = *this;
        out.size_ = size;
        out.first_ = first_.first(std::min(first_.size(), size));
        skip(size);
        return out;
    }
    /// Removes the first `size` bytes. Requires `size <= size()`.
    void skip(size_t size) {
        if (size >= first_.size()) return skip_pieces(size);
        first_ = first_.subspan(size);
        size_ -= size;
    }

  private:
    View join(Bytes& memory) const;
    void skip_pieces(size_t size);
    void find_first();

    View first_;                  // empty only if there are no bytes
    std::span<const View> next_;  // after first_; the last may extend beyond this view
    size_t size_ = 0;
};

/// Consumes a 64-bit varint; nullopt if it is truncated or longer than ten bytes. Like libprotobuf,
/// it drops the bits of the tenth byte that don't fit.
inline std::optional<uint64_t> take_varint(Pieces& in) {
    uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && !in.empty(); shift += 7) {
        const auto byte = static_cast<uint64_t>(in.first().front());
        in.skip(1);
        value |= (byte & 0x7f) << shift;
        if (byte < 0x80) return value;
    }
    return std::nullopt;
}

uint32_t crc32c(Pieces);

}  // namespace base

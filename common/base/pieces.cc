#include "common/base/pieces.h"

#include <algorithm>
#include <cstring>

#include "common/base/crc32c.h"

namespace base {

Pieces::Pieces(std::span<const View> pieces) : next_(pieces) {
    for (const auto& piece : pieces) size_ += piece.size();
    find_first();
}

void Pieces::find_first() {
    for (; first_.empty() && !next_.empty(); next_ = next_.subspan(1)) first_ = next_.front();
    first_ = first_.first(std::min(first_.size(), size_));
}

std::optional<View> Pieces::in_place(size_t size) const {
    if (first_.size() < size) return std::nullopt;
    return first_.first(size);
}

void Pieces::copy(MutableView to) const {
    for (Pieces rest = *this; !to.empty();) {
        const size_t size = std::min(rest.first_.size(), to.size());
        std::memcpy(to.data(), rest.first_.data(), size);
        to = to.subspan(size);
        rest.skip(size);
    }
}

View Pieces::join(Bytes& memory) const {
    memory.resize(size_);
    copy(memory);
    return memory;
}

void Pieces::skip_pieces(size_t size) {
    while (size > 0) {
        const size_t chunk = std::min(first_.size(), size);
        first_ = first_.subspan(chunk);
        size_ -= chunk;
        size -= chunk;
        if (first_.empty()) find_first();
    }
}

uint32_t crc32c(Pieces in) {
    uint32_t crc = 0;
    while (!in.empty()) {
        const auto chunk = in.first();
        crc = crc32c_extend(crc, chunk);
        in.take(chunk.size());
    }
    return crc;
}

}  // namespace base

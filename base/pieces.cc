#include "base/pieces.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "base/crc32c.h"
#include "base/varint.h"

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

View Pieces::whole(Bytes& memory) const {
    if (first_.size() == size_) return first_;
    memory.resize(size_);
    copy(memory);
    return memory;
}

Pieces Pieces::take(size_t size) {
    Pieces out = *this;
    out.size_ = size;
    out.first_ = first_.first(std::min(first_.size(), size));
    skip(size);
    return out;
}

void Pieces::skip(size_t size) {
    while (size > 0) {
        const size_t chunk = std::min(first_.size(), size);
        first_ = first_.subspan(chunk);
        size_ -= chunk;
        size -= chunk;
        if (first_.empty()) find_first();
    }
}

std::optional<uint64_t> take_varint(Pieces& in) {
    std::array<std::byte, 10> bytes{};
    const size_t max_bytes = std::min(bytes.size(), in.size());
    in.copy(std::span(bytes).first(max_bytes));
    View rest = View(bytes).first(max_bytes);
    const auto value = take_varint(rest, bytes.size());
    if (value) in.take(max_bytes - rest.size());
    return value;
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

#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/check.h"
#include "common/base/protobuf.h"

namespace replication::streams {

constexpr uint32_t fixed64_tag(uint32_t number) { return number << 3 | 1; }

/// The value of a fixed64 field, from its eight bytes.
inline uint64_t fixed64_of(base::View content) {
    uint64_t value = 0;
    for (size_t i = 0; i < sizeof value; ++i)
        value |= std::to_integer<uint64_t>(content[i]) << (8 * i);
    return value;
}

/// A protobuf message of a few numbers, encoded on the stack. It is for the parts that accompany
/// every batch, where generated code would cost more than the rest of their handling.
class ShortMessage {
  public:
    std::string_view text() const { return {bytes_.data(), size_}; }

    /// A signed or unsigned varint field. As in proto3, 0 is left out.
    void put(uint32_t number, int64_t value) {
        if (value != 0) put_even_zero(number, value);
    }
    /// For an `optional` field.
    void put_even_zero(uint32_t number, int64_t value) {
        put_varints(base::varint_tag(number), static_cast<uint64_t>(value));
    }
    void put_fixed64(uint32_t number, uint64_t value) {
        if (value == 0) return;
        CHECK(size_ + max_field_bytes <= bytes_.size());
        put_varint(fixed64_tag(number));
        for (size_t i = 0; i < sizeof value; ++i)
            bytes_[size_++] = static_cast<char>(value >> (8 * i));
    }
    /// Only the tag and length; `size` bytes must follow.
    void put_length(uint32_t number, size_t size) { put_varints(base::bytes_tag(number), size); }
    /// The message may lack its last `more_bytes`, which must follow.
    void put_message(uint32_t number, const ShortMessage& message, size_t more_bytes = 0) {
        put_length(number, message.size_ + more_bytes);
        CHECK(size_ + message.size_ <= bytes_.size());
        std::memcpy(bytes_.data() + size_, message.bytes_.data(), message.size_);
        size_ += message.size_;
    }

  private:
    static constexpr size_t max_field_bytes = 15;  // a tag and a varint

    /// Not inlined, because the cost of this code is in fetching it.
    [[gnu::noinline]] void put_varints(uint32_t tag, uint64_t value) {
        CHECK(size_ + max_field_bytes <= bytes_.size());
        put_varint(tag);
        put_varint(value);
    }
    void put_varint(uint64_t value) {
        for (; value >= 0x80; value >>= 7) bytes_[size_++] = static_cast<char>(value | 0x80);
        bytes_[size_++] = static_cast<char>(value);
    }

    size_t size_ = 0;
    std::array<char, 192> bytes_;
};

}  // namespace replication::streams

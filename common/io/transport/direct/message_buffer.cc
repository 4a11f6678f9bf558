#include "common/io/transport/direct/message_buffer.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <utility>

#include "common/base/endian.h"

namespace transport {

std::optional<size_t> MessageBuffer::next_length() const {
    if (end_ - begin_ < message_prefix_bytes) return std::nullopt;
    return base::load_be<uint32_t>(memory_.get() + begin_ + 1);
}

base::MutableView MessageBuffer::space() {
    const size_t held = end_ - begin_;
    const auto length = next_length();
    const size_t whole = length ? message_prefix_bytes + std::min(*length, max_message_bytes_) : 0;
    const size_t needed = std::max(whole, held) + read_ahead_bytes;
    peak_ = std::max(peak_, std::bit_ceil(needed));
    std::shared_ptr<std::byte[]> previous;
    const std::byte* rest = memory_.get() + begin_;
    if (capacity_ != peak_) {
        previous = std::exchange(memory_, std::make_unique_for_overwrite<std::byte[]>(peak_));
        capacity_ = peak_;
    }
    if (held > 0 && rest != memory_.get()) std::memmove(memory_.get(), rest, held);
    begin_ = 0;
    end_ = held;
    return {memory_.get() + held, needed - held};
}

void MessageBuffer::append(base::View payload) {
    if (begin_ == end_) begin_ = end_ = static_cast<size_t>(payload.data() - memory_.get());
    std::byte* const to = memory_.get() + end_;
    if (to != payload.data()) std::memmove(to, payload.data(), payload.size());
    end_ += payload.size();
}

base::Result<std::optional<base::View>> MessageBuffer::next() {
    const auto length = next_length();
    if (!length) return std::nullopt;
    if (memory_[begin_] != std::byte{0}) return base::invalid("a compressed message");
    if (*length > max_message_bytes_)
        return base::exhausted("a message of " + std::to_string(*length) + " bytes; the limit is " +
                               std::to_string(max_message_bytes_));
    if (end_ - begin_ < message_prefix_bytes + *length) return std::nullopt;
    const base::View message(memory_.get() + begin_ + message_prefix_bytes, *length);
    begin_ += message_prefix_bytes + *length;
    return message;
}

base::Slice MessageBuffer::keep(base::View message) {
    if (message.size() < read_ahead_bytes)
        return base::Slice(base::Bytes(message.begin(), message.end()));
    capacity_ = peak_ = 0;
    return {memory_, message};
}

}  // namespace transport

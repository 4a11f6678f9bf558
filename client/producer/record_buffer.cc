#include "client/producer/record_buffer.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string_view>

#include "common/base/varint.h"

namespace client {

namespace {

using Text = std::optional<std::string_view>;

// A record's fixed overhead: length, attributes, two deltas and the header count.
constexpr size_t kMaxOverheadBytes = 5 + 1 + 10 + 5 + 5;
constexpr size_t kMaxLengthBytes = 5;

size_t zigzag_size(int64_t v) { return base::varint_size(base::zigzag(v)); }

size_t text_size(const Text& text) {
    if (!text) return zigzag_size(-1);
    return zigzag_size(static_cast<int64_t>(text->size())) + text->size();
}

/// Writes without bounds checks.
class Writer {
  public:
    explicit Writer(std::byte* at) : at_(at) {}

    void number(int64_t value) {
        uint64_t v = base::zigzag(value);
        for (; v >= 0x80; v >>= 7) *at_++ = static_cast<std::byte>(v | 0x80);
        *at_++ = static_cast<std::byte>(v);
    }
    void attributes() { *at_++ = std::byte{0}; }
    void text(const Text& text) {
        if (!text) return number(-1);
        number(static_cast<int64_t>(text->size()));
        if (!text->empty()) std::memcpy(at_, text->data(), text->size());
        at_ += text->size();
    }

  private:
    std::byte* at_;
};

}  // namespace

RecordBuffer::RecordBuffer(size_t capacity)
    : memory_(std::make_unique_for_overwrite<std::byte[]>(capacity)), capacity_(capacity) {}

size_t RecordBuffer::max_encoded_size(const moldau::Message& message) {
    const auto max_size = [](const Text& text) {
        return kMaxLengthBytes + (text ? text->size() : 0);
    };
    size_t out = kMaxOverheadBytes + max_size(message.key) + max_size(message.value);
    for (const auto& header : message.headers) out += max_size(header.key) + max_size(header.value);
    return out;
}

bool RecordBuffer::add(const moldau::Message& message, base::TimestampMs timestamp) {
    const auto delta = count_ == 0 ? 0 : timestamp - base_timestamp_;
    const auto headers = static_cast<int64_t>(message.headers.size());
    size_t body = 1 + zigzag_size(delta) + zigzag_size(count_) + text_size(message.key) +
                  text_size(message.value) + zigzag_size(headers);
    for (const auto& header : message.headers)
        body += text_size(header.key) + text_size(header.value);
    const size_t all = zigzag_size(static_cast<int64_t>(body)) + body;
    if (all > capacity_ - size_) return false;

    Writer out(memory_.get() + size_);
    out.number(static_cast<int64_t>(body));
    out.attributes();
    out.number(delta);
    out.number(count_);
    out.text(message.key);
    out.text(message.value);
    out.number(headers);
    for (const auto& header : message.headers) {
        out.text(header.key);
        out.text(header.value);
    }
    size_ += all;
    if (count_++ == 0) base_timestamp_ = timestamp;
    max_timestamp_ = std::max(max_timestamp_, timestamp);
    return true;
}

}  // namespace client

#include "client/wire/fields.h"

namespace client {

namespace {

// Wire types, in the lowest bits of a tag.
constexpr uint64_t kVarint = 0, kEightBytes = 1, kBytes = 2, kFourBytes = 5;

}  // namespace

bool Fields::next() {
    if (!ok_ || remaining_.empty()) return false;
    const auto tag = take_varint(remaining_);
    if (!tag || *tag > UINT32_MAX) return fail();
    number_ = static_cast<uint32_t>(*tag >> 3);
    value_ = 0;
    content_ = {};
    switch (*tag & 7) {
        case kEightBytes:
            return skip(8);
        case kFourBytes:
            return skip(4);
        case kVarint:
        case kBytes: {
            const auto value = take_varint(remaining_);
            if (!value) return fail();
            value_ = *value;
            return (*tag & 7) == kVarint || skip(value_);
        }
        default:
            return fail();
    }
}

bool Fields::skip(size_t size) {
    if (size > remaining_.size()) return fail();
    content_ = remaining_.take(size);
    return true;
}

void put_field(base::Bytes& out, uint32_t number, int64_t value) {
    base::put_varint(out, uint64_t{number} << 3 | kVarint);
    base::put_varint(out, static_cast<uint64_t>(value));
}

void put_bytes_head(base::Bytes& out, uint32_t number, size_t size) {
    base::put_varint(out, uint64_t{number} << 3 | kBytes);
    base::put_varint(out, size);
}

void put_field(base::Bytes& out, uint32_t number, base::View bytes) {
    put_bytes_head(out, number, bytes.size());
    out.insert(out.end(), bytes.begin(), bytes.end());
}

void put_field(base::Bytes& out, uint32_t number, std::string_view text) {
    put_field(out, number, base::as_bytes(text));
}

}  // namespace client

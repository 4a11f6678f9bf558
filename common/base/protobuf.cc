#include "common/base/protobuf.h"

#include "common/base/varint.h"

namespace base {

namespace {

/// The lowest three bits of a tag.
enum class WireType : uint8_t { varint, fixed64, bytes, start_group, end_group, fixed32 };
WireType wire_type(uint32_t tag) { return static_cast<WireType>(tag & 7); }

constexpr int max_group_depth = 100;  // libprotobuf's recursion limit

}  // namespace

bool FieldReader::next() {
    if (!ok_ || remaining_.empty()) return false;
    value_ = 0;
    content_ = {};
    ok_ = read_tag(tag_) && read_value(tag_, 0);
    return ok_;
}

bool FieldReader::read_tag(uint32_t& tag) {
    // libprotobuf also drops the bits that don't fit.
    tag = static_cast<uint32_t>(take_varint(remaining_).value_or(0));
    return tag >> 3 != 0;
}

bool FieldReader::read_value(uint32_t tag, int depth) {
    switch (wire_type(tag)) {
        case WireType::varint:
        case WireType::bytes: {
            const auto value = take_varint(remaining_);
            if (!value) return false;
            value_ = *value;
            return wire_type(tag) == WireType::varint || read_content(value_);
        }
        case WireType::fixed64:
            return read_content(sizeof(uint64_t));
        case WireType::fixed32:
            return read_content(sizeof(uint32_t));
        case WireType::start_group:
            return skip_group(tag, depth + 1);
        default:
            return false;
    }
}

bool FieldReader::read_content(uint64_t size) {
    if (size > remaining_.size()) return false;
    content_ = remaining_.take(size);
    return true;
}

bool FieldReader::skip_group(uint32_t start_tag, int depth) {
    if (depth > max_group_depth) return false;
    for (uint32_t tag = 0; read_tag(tag);) {
        if (wire_type(tag) == WireType::end_group) return tag >> 3 == start_tag >> 3;
        if (!read_value(tag, depth)) return false;
    }
    return false;
}

void put_field(Bytes& out, uint32_t number, int64_t value) {
    put_varint(out, varint_tag(number));
    put_varint(out, static_cast<uint64_t>(value));
}

void put_field(Bytes& out, uint32_t number, View bytes) {
    put_bytes_head(out, number, bytes.size());
    out.insert(out.end(), bytes.begin(), bytes.end());
}

void put_field(Bytes& out, uint32_t number, std::string_view text) {
    put_field(out, number, as_bytes(text));
}

void put_bytes_head(Bytes& out, uint32_t number, size_t size) {
    put_varint(out, bytes_tag(number));
    put_varint(out, size);
}

}  // namespace base

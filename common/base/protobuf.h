#pragma once
#include <cstdint>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/pieces.h"

/// Reads and writes the Protocol Buffers encoding in place, without libprotobuf. Generated code
/// would copy payloads and allocate an object for each record. In the client library it would also
/// clash with a program's own stubs, as libprotobuf registers each .proto file once per process.
namespace base {

/// A tag is a field number and a wire type.
constexpr uint32_t varint_tag(uint32_t number) { return number << 3; }
constexpr uint32_t bytes_tag(uint32_t number) { return number << 3 | 2; }

/// Iterates over the fields of a message. Callers ignore the fields that they don't know.
///
///     FieldReader fields(message);
///     while (fields.next())
///         if (fields.tag() == varint_tag(3)) use(fields.value());
///     if (!fields.ok()) ...
///
/// It accepts every message that generated code accepts. Callers that count fields before they
/// parse a message rely on that.
class FieldReader {
  public:
    explicit FieldReader(const Pieces& message) : remaining_(message) {}
    explicit FieldReader(View message) : remaining_(message) {}

    /// Advances to the next field. Returns false at the end, or at the first malformed field.
    bool next();
    bool ok() const { return ok_; }
    /// The number of bytes after the current field.
    size_t remaining() const { return remaining_.size(); }

    uint32_t tag() const { return tag_; }
    uint32_t number() const { return tag_ >> 3; }

    /// The value of a varint field.
    uint64_t value() const { return value_; }
    int64_t int64() const { return static_cast<int64_t>(value_); }
    int32_t int32() const { return static_cast<int32_t>(value_); }

    /// The content of a string, bytes or message field, in place.
    const Pieces& content() const { return content_; }
    /// The content as one view. It points into the message, unless the content spans pieces: then
    /// it is a copy that is valid until next().
    View bytes() const { return content_.whole(joined_); }
    std::string_view text() const { return as_text(bytes()); }

  private:
    bool read_tag(uint32_t& tag);
    bool read_value(uint32_t tag, int depth);
    bool read_content(uint64_t size);
    bool skip_group(uint32_t start_tag, int depth);

    Pieces remaining_;
    uint32_t tag_ = 0;
    bool ok_ = true;
    uint64_t value_ = 0;
    Pieces content_;
    mutable Bytes joined_;
};

/// Each appends one field to a message.
void put_field(Bytes& out, uint32_t number, int64_t value);
void put_field(Bytes& out, uint32_t number, View bytes);
void put_field(Bytes& out, uint32_t number, std::string_view text);
/// Appends only the tag and length; `size` bytes must follow.
void put_bytes_head(Bytes& out, uint32_t number, size_t size);

}  // namespace base

#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/pieces.h"
#include "base/varint.h"

/// Reads and writes the Protocol Buffers encoding in place. libprotobuf registers each .proto file
/// once per process, so generated code in this library would clash with a program's own stubs.
namespace client {

/// Iterates over the fields of a message. Callers ignore the fields that they don't know.
class Fields {
  public:
    explicit Fields(base::Pieces message) : remaining_(message) {}

    /// Advances to the next field. Returns false at the end, or at the first malformed field.
    bool next();
    uint32_t number() const { return number_; }
    int64_t value() const { return static_cast<int64_t>(value_); }
    int32_t int32() const { return static_cast<int32_t>(value_); }
    /// The content of a string, bytes or message field, in place.
    const base::Pieces& content() const { return content_; }
    /// The content as contiguous bytes; valid until next().
    base::View bytes() const { return content_.whole(joined_); }
    std::string text() const { return std::string(base::as_text(bytes())); }
    bool ok() const { return ok_; }

  private:
    bool fail() { return ok_ = false; }
    bool skip(size_t size);

    base::Pieces remaining_;
    uint32_t number_ = 0;
    uint64_t value_ = 0;
    base::Pieces content_;
    mutable base::Bytes joined_;  // a copy of the content if it spans pieces
    bool ok_ = true;
};

void put_field(base::Bytes& out, uint32_t number, int64_t value);
/// Writes only the tag and length; `size` bytes must follow.
void put_bytes_head(base::Bytes& out, uint32_t number, size_t size);
void put_field(base::Bytes& out, uint32_t number, base::View bytes);
void put_field(base::Bytes& out, uint32_t number, std::string_view text);

}  // namespace client

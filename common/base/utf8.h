#pragma once
#include <cstddef>
#include <string>
#include <string_view>

namespace base {

/// Whether `text` is UTF-8 (RFC 3629): no overlong forms, no surrogates, nothing above U+10FFFF.
bool valid_utf8(std::string_view text);

/// `bytes` as Java reads them, and so Kafka: what is not UTF-8 becomes U+FFFD, piece by piece. What
/// a client has sent can then go wherever only UTF-8 may: into JSON, or a `string` of protobuf.
std::string to_utf8(std::string_view bytes);

/// The length of UTF-8 as Java counts it, in units of UTF-16.
size_t utf16_length(std::string_view text);

/// As much of UTF-8 as has at most `bytes` bytes, cut between two characters.
std::string_view utf8_prefix(std::string_view text, size_t bytes);

}  // namespace base

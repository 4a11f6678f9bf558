#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace base {

void append_utf8(std::string& out, uint32_t character);
/// Whether as_utf8() reads a file that starts with these bytes as UTF-16.
bool is_utf16(std::string_view file);

/// Converts a file's text to UTF-8 without a byte order mark. Windows editors and PowerShell write
/// UTF-16, which is detected by that mark or by the NUL in every other byte of an ASCII key. An
/// incomplete character becomes invalid UTF-8.
std::string as_utf8(std::string_view file);

}  // namespace base

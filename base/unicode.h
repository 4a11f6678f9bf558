#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace base {

void append_utf8(std::string& out, uint32_t character);
bool valid_utf8(std::string_view);
/// Whether as_utf8() reads a file that starts with these bytes as UTF-16.
bool is_utf16(std::string_view file);

/// The text of a file in UTF-8 without a byte order mark. Windows' editors and PowerShell write
/// UTF-16, which that mark tells, or else the NUL in every other byte of an ASCII key. Half a
/// character becomes one that is not valid UTF-8.
std::string as_utf8(std::string_view file);

}  // namespace base

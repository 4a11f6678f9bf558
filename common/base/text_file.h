#pragma once
#include <cstddef>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

/// The reader for files that users save: settings, passwords, plans, keys. Errors name the file and
/// the line, never the content.
namespace base {

/// No such file is larger; the limit stops a read of /dev/zero or of a log named by mistake.
constexpr size_t kMaxUserFileBytes = size_t{16} << 20;

/// The bytes of a file that may be binary, such as a key store. kNotFound with the path and the
/// reason; kInvalidArgument if it exceeds kMaxUserFileBytes.
Result<std::string> read_user_file(const std::string& path);

/// The same, decoded by as_utf8(). Line ends and invalid bytes are left to the format's parser: a
/// comment may be in any encoding.
Result<std::string> read_text_file(const std::string& path);

/// Removes the first line from `text`, and returns it without its end (\n, \r\n or \r).
std::string_view take_line(std::string_view& text);

/// Without the white space at both ends, including no-break and zero-width spaces.
std::string_view trimmed(std::string_view text);

struct TextLine {
    std::string text;  // trimmed
    int number = 0;    // from 1
};
/// The lines of a decoded text that are neither blank nor start with one of `comment_marks`.
/// kInvalidArgument ("line 3: …") for one that is not UTF-8 or contains a NUL.
Result<std::vector<TextLine>> content_lines(std::string_view text, std::string_view comment_marks);

/// The first line of a file, trimmed: a password. May be empty.
Result<std::string> read_first_line(const std::string& path);
/// The same for a stream, which need not end after that line. `name` is used in errors.
Result<std::string> read_first_line(std::istream& in, const std::string& name);

}  // namespace base

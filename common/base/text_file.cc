#include "common/base/text_file.h"

#include <cerrno>
#include <fstream>
#include <system_error>

#include "common/base/unicode.h"
#include "common/base/utf8.h"

namespace base {

namespace {

/// Reads to the end of the stream, or of its first line. In UTF-16 a byte \n need not end a line,
/// so such a stream is always read to its end.
Result<std::string> read_bounded(std::istream& in, const std::string& name, bool one_line) {
    std::string out;
    for (char c = 0; in.get(c);) {
        if (out.size() == kMaxUserFileBytes)
            return invalid(name + " is larger than " + std::to_string(kMaxUserFileBytes >> 20) +
                           " MiB: check that it is the right file");
        out += c;
        if (one_line && c == '\n' && !is_utf16(out)) return out;
    }
    if (in.eof() && !in.bad()) return out;
    return not_found("can't read " + name + ": " + std::generic_category().message(errno));
}

/// The size of the white space character at that end of the text; 0 if there is none.
size_t space_size(std::string_view text, bool at_end) {
    constexpr std::string_view spaces[] = {" ",  "\t",     "\f",     "\v",    "\r",
                                           "\n", "\u00a0", "\u200b", "\ufeff"};
    for (const std::string_view space : spaces)
        if (at_end ? text.ends_with(space) : text.starts_with(space)) return space.size();
    return 0;
}

Status check_encoding(std::string_view line, int number) {
    if (valid_utf8(line) && line.find('\0') == std::string_view::npos) return ok();
    return invalid("line " + std::to_string(number) + ": not UTF-8; save the file as UTF-8");
}

}  // namespace

Result<std::string> read_user_file(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return read_bounded(in, path, false);
}

Result<std::string> read_text_file(const std::string& path) {
    ASSIGN_OR_RETURN(const std::string bytes, read_user_file(path));
    return as_utf8(bytes);
}

std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.size());
    if (!text.empty()) text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
    return line;
}

std::string_view trimmed(std::string_view text) {
    while (const size_t size = space_size(text, false)) text.remove_prefix(size);
    while (const size_t size = space_size(text, true)) text.remove_suffix(size);
    return text;
}

Result<std::vector<TextLine>> content_lines(std::string_view text, std::string_view comment_marks) {
    std::vector<TextLine> out;
    for (int number = 1; !text.empty(); ++number) {
        const std::string_view line = trimmed(take_line(text));
        if (line.empty() || comment_marks.find(line.front()) != std::string_view::npos) continue;
        RETURN_IF_ERROR(check_encoding(line, number));
        out.push_back({std::string(line), number});
    }
    return out;
}

Result<std::string> read_first_line(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return read_first_line(in, path);
}

Result<std::string> read_first_line(std::istream& in, const std::string& name) {
    ASSIGN_OR_RETURN(const std::string bytes, read_bounded(in, name, true));
    const std::string decoded = as_utf8(bytes);
    std::string_view text = decoded;
    const std::string_view line = trimmed(take_line(text));
    if (const Status status = check_encoding(line, 1); !status.ok())
        return invalid(name + " " + message(status));
    return std::string(line);
}

}  // namespace base

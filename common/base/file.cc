#include "common/base/file.h"

#include <array>
#include <cerrno>
#include <fstream>
#include <system_error>

namespace base {

Result<std::string> read_file(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    std::string text;
    std::array<char, 4096> piece;
    // Unlike the stream's iterators, read() does not throw if the path is a directory.
    while (in.read(piece.data(), piece.size()), in.gcount() > 0)
        text.append(piece.data(), static_cast<size_t>(in.gcount()));
    if (in.is_open() && !in.bad()) return text;
    return not_found("can't read " + path + ": " + std::generic_category().message(errno));
}

}  // namespace base

#include "cli/terminal/files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <string_view>
#include <system_error>

namespace cli {
namespace {

std::string errno_text() { return std::generic_category().message(errno); }

bool write_all(int descriptor, std::string_view text) {
    while (!text.empty()) {
        const ssize_t n = write(descriptor, text.data(), text.size());
        if (n < 0 && errno != EINTR) return false;
        if (n > 0) text.remove_prefix(static_cast<size_t>(n));
    }
    return true;
}

}  // namespace

base::Status write_file(const std::string& path, const std::string& text, mode_t mode) {
    const std::string temporary = path + ".new";
    unlink(temporary.c_str());  // a file left by an interrupted command may be readable by others
    const int descriptor = open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    if (descriptor < 0) return base::internal("can't write " + temporary + ": " + errno_text());
    const bool written = write_all(descriptor, text);
    base::Status failure = base::internal("can't write " + temporary + ": " + errno_text());
    close(descriptor);
    if (!written) return failure;
    if (std::rename(temporary.c_str(), path.c_str()) != 0)
        return base::internal("can't write " + path + ": " + errno_text());
    return base::ok();
}

}  // namespace cli

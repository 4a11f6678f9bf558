#include "cli/lab/faults/shim_time.h"

#include <array>
#include <cstdint>
#include <cstring>
#include <fstream>

#include "cli/terminal/files.h"
#include "common/base/file.h"

namespace lab {

base::Status ShimTime::make() const { return cli::write_file(path_, std::string(16, '\0')); }

base::Status ShimTime::set(double seconds) const {
    // Write in place, as the broker has mapped the file.
    std::fstream file(path_, std::ios::binary | std::ios::in | std::ios::out);
    const auto ns = static_cast<int64_t>(seconds * 1e9);
    // An earlier fault with the same time must not pass for this one.
    const std::array<int64_t, 2> requested_and_applied{ns, ~ns};
    file.write(reinterpret_cast<const char*>(requested_and_applied.data()),
               sizeof requested_and_applied);
    file.close();
    return file ? base::ok() : base::internal("can't write " + path_);
}

bool ShimTime::was_applied() const {
    const std::string text = base::read_file(path_).value_or("");
    std::array<int64_t, 2> requested_and_applied{0, 1};
    if (text.size() == sizeof requested_and_applied)
        std::memcpy(requested_and_applied.data(), text.data(), text.size());
    return requested_and_applied[0] == requested_and_applied[1];
}

}  // namespace lab

#include "lab/faults/wall_clock.h"

#include <array>
#include <cstdint>
#include <cstring>
#include <fstream>

#include "base/file.h"
#include "cli/terminal/files.h"

namespace cli::trial {

base::Status WallClock::make() const { return write_file(path_, std::string(16, '\0')); }

base::Status WallClock::move(double seconds) const {
    // Write in place, as the broker has mapped the file.
    std::fstream file(path_, std::ios::binary | std::ios::in | std::ios::out);
    const auto ns = static_cast<int64_t>(seconds * 1e9);
    file.write(reinterpret_cast<const char*>(&ns), sizeof ns);
    file.close();
    return file ? base::ok() : base::internal("can't write " + path_);
}

bool WallClock::was_read() const {
    const std::string text = base::read_file(path_).value_or("");
    std::array<int64_t, 2> wanted_and_added{0, 1};
    if (text.size() == sizeof wanted_and_added)
        std::memcpy(wanted_and_added.data(), text.data(), text.size());
    return wanted_and_added[0] == wanted_and_added[1];
}

}  // namespace cli::trial

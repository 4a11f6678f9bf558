#include "cli/terminal/progress.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>

namespace cli {

namespace {

constexpr const char* kNewLine = "\r\033[K";  // in the place of the one that is there

bool on_terminal() { return ::isatty(STDERR_FILENO) == 1; }

}  // namespace

Progress::~Progress() { clear(); }

void Progress::clear() {
    if (!last_.empty() && on_terminal()) std::fputs(kNewLine, stderr);
    last_.clear();
}

void Progress::tell(const std::string& what, std::optional<int> percent) {
    if (!on_terminal()) {
        if (what != last_) std::fprintf(stderr, "%s\n", what.c_str());
        last_ = what;
        return;
    }
    last_ = what;
    std::string line = what;
    if (percent) {
        if (!first_percent_) first_percent_ = percent;
        const auto taken = std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - begun_);
        const std::string rest = rest_text(taken, *first_percent_, *percent);
        line = bar_text(*percent) + "  " + what + (rest.empty() ? "" : "  " + rest);
    }
    std::fprintf(stderr, "%s%s", kNewLine, line.c_str());
    std::fflush(stderr);
}

std::string bar_text(int percent) {
    constexpr int width = 10;
    const int full = std::clamp(percent, 0, 100) * width / 100;
    std::string out = "[";
    for (int i = 0; i < width; ++i) out += i < full ? "█" : "░";
    return out + "] " + std::to_string(percent) + " %";
}

std::string rest_text(std::chrono::seconds taken, int from, int to) {
    constexpr std::chrono::seconds enough_to_say{3};
    if (to <= from || to >= 100 || taken < enough_to_say) return "";
    const auto left = taken * (100 - to) / (to - from);
    const auto minutes = std::chrono::round<std::chrono::minutes>(left);
    if (minutes.count() == 0) return "less than a minute left";
    if (minutes.count() < 120) return "about " + std::to_string(minutes.count()) + " min left";
    return "about " + std::to_string(std::chrono::round<std::chrono::hours>(left).count()) +
           " h left";
}

}  // namespace cli

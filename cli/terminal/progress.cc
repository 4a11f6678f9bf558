#include "cli/terminal/progress.h"

#include <unistd.h>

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
    std::string line = what;
    if (percent) {
        if (!first_percent_) {
            first_percent_ = percent;
            begun_ = Clock::now();
        }
        const auto taken = std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - begun_);
        const std::string rest = rest_text(taken, *first_percent_, *percent);
        if (!rest.empty()) line += "  " + rest;
    }
    if (on_terminal()) {
        if (percent) line = bar_text(*percent) + "  " + line;
        std::fprintf(stderr, "%s%s", kNewLine, line.c_str());
        std::fflush(stderr);
    } else if (what != last_) {
        std::fprintf(stderr, "%s\n", line.c_str());
    }
    last_ = what;
}

std::string bar(int64_t value, int64_t max, int width) {
    const int64_t full = max <= 0 ? 0 : value * width / max;
    std::string out;
    for (int i = 0; i < width; ++i) out += i < full ? "█" : "░";
    return out;
}

std::string bar_text(int percent) {
    constexpr int width = 10;
    return "[" + bar(percent, 100, width) + "] " + std::to_string(percent) + " %";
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

#include "cli/lab/report/numbers.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>

#include "absl/strings/str_join.h"

namespace lab {

std::string formatted(const char* format, double value) {
    std::array<char, 64> out{};
    std::snprintf(out.data(), out.size(), format, value);
    return out.data();
}

std::string time_text(double seconds) {
    if (seconds < 0) return "–";
    if (seconds == 0) return "0 s";
    // Each bound is the value at which its format would need another digit.
    if (seconds < 0.00995) return formatted("%.1f ms", seconds * 1000);
    if (seconds < 0.0995) return formatted("%.0f ms", seconds * 1000);
    if (seconds < 9.995) return formatted("%.2f s", seconds);
    if (seconds < 119.95) return formatted("%.1f s", seconds);
    const auto whole = static_cast<uint64_t>(std::llround(seconds));
    const std::string rest = whole % 60 == 0 ? "" : " " + std::to_string(whole % 60) + " s";
    return std::to_string(whole / 60) + " min" + rest;
}

std::string latency_text(double ms) {
    return ms >= 99.5 && ms < 999.5 ? formatted("%.0f ms", ms) : time_text(ms / 1000);
}

std::string count_text(uint64_t count) {
    std::string out = std::to_string(count);
    for (size_t i = out.size(); i > 3; i -= 3) out.insert(i - 3, ",");
    return out;
}

std::string counted_text(uint64_t count, const std::string& what) {
    return count_text(count) + " " + what + (count == 1 ? "" : "s");
}

std::string prose_list(const std::vector<std::string>& items, const std::string& conjunction) {
    if (items.size() < 2) return absl::StrJoin(items, "");
    return absl::StrJoin(items.begin(), items.end() - 1, ", ") + " " + conjunction + " " +
           items.back();
}

std::string listed_text(const std::vector<int32_t>& ids) {
    std::vector<std::string> numbers;
    for (const int32_t id : ids) numbers.push_back(std::to_string(id));
    return prose_list(numbers, "and");
}

double min_notable_seconds(double usual_seconds) {
    return std::min(3 * usual_seconds, always_notable_seconds);
}

double percentile(std::vector<double> values, double share) {
    if (values.empty()) return 0;
    std::ranges::sort(values);
    const auto rank = static_cast<size_t>(std::ceil(share * static_cast<double>(values.size())));
    return values[std::clamp<size_t>(rank, 1, values.size()) - 1];
}

}  // namespace lab

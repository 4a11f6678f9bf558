#include "cli/terminal/time_text.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <string>

#include "absl/time/time.h"

namespace cli {
namespace {

std::optional<absl::Duration> parse_age(std::string_view text) {
    const std::map<std::string_view, absl::Duration> units{
        {"ms", absl::Milliseconds(1)}, {"s", absl::Seconds(1)}, {"m", absl::Minutes(1)},
        {"h", absl::Hours(1)},         {"d", absl::Hours(24)},  {"w", absl::Hours(7 * 24)}};
    absl::Duration age;  // saturates instead of overflowing
    do {
        uint32_t number = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
        if (error != std::errc{}) return std::nullopt;
        text.remove_prefix(static_cast<size_t>(end - text.data()));
        const auto unit = units.find(text.substr(0, text.find_first_of("0123456789")));
        if (unit == units.end()) return std::nullopt;
        age += unit->second * int64_t{number};
        text.remove_prefix(unit->first.size());
    } while (!text.empty());
    return age;
}

std::optional<absl::Time> parse_date(const std::string& text) {
    // absl also accepts "infinite-future", and would read 01-03-26 as a date in the year 1.
    constexpr size_t year_digits = 4;
    if (text.find_first_not_of("0123456789") != year_digits) return std::nullopt;
    for (const std::string clock : {"", "T%H:%M", "T%H:%M:%E*S", " %H:%M", " %H:%M:%E*S"})
        for (const char* zone : {"", " %Ez", " UTC"})
            if (absl::Time time; absl::ParseTime("%Y-%m-%d" + clock + zone, text, &time, nullptr))
                return time;
    return std::nullopt;
}

}  // namespace

std::optional<int64_t> parse_duration_ms(std::string_view text) {
    const auto duration = parse_age(text);
    return duration ? std::optional(absl::ToInt64Milliseconds(*duration)) : std::nullopt;
}

std::optional<base::TimestampMs> parse_time(std::string_view text, base::TimestampMs now) {
    if (text.empty()) return std::nullopt;
    const auto age = parse_age(text);
    const auto time = age ? absl::FromUnixMillis(now) - *age : parse_date(std::string(text));
    if (!time) return std::nullopt;
    // Negative timestamps have special meanings in ListOffsets.
    return std::max<base::TimestampMs>(absl::ToUnixMillis(*time), 0);
}

std::string utc_text(base::TimestampMs time) {
    return absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", absl::FromUnixMillis(time), absl::UTCTimeZone());
}

}  // namespace cli

#include "cli/cluster/position.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

#include "cli/terminal/time_text.h"

namespace cli {
namespace {

std::optional<int64_t> parse_digits(std::string_view text) {
    if (text.empty() || text.starts_with('-')) return std::nullopt;
    int64_t value = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, value);
    return error == std::errc{} && end == last ? std::optional(value) : std::nullopt;
}

/// Seconds or milliseconds since 1970, distinguished by a unit or else by magnitude.
std::optional<base::TimestampMs> parse_unix_time(std::string_view text) {
    constexpr int64_t max_seconds = 100'000'000'000;  // the year 5138; as milliseconds, 1973
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
    const std::string_view unit = text.substr(digits.size());
    const auto number = parse_digits(digits);
    if (!number) return std::nullopt;
    if ((unit.empty() || unit == "s") && *number < max_seconds) return *number * 1000;
    // Micro- and nanoseconds are rejected: as milliseconds they would silently mean the end.
    if ((unit.empty() || unit == "ms") && *number < max_seconds * 1000) return number;
    return std::nullopt;
}

}  // namespace

base::Result<Position> Position::parse(const std::string& text, base::TimestampMs now) {
    if (text == "beginning" || text == "earliest" || text == "start" || text == "oldest")
        return Position{Kind::beginning, 0};
    if (text == "end" || text == "latest" || text == "newest") return Position{Kind::end, 0};
    if (const auto offset = parse_digits(text)) return Position{Kind::offset, *offset};
    std::string_view rest = text;
    const bool is_time = rest.starts_with('@');
    if (is_time) rest.remove_prefix(1);
    if (const auto time = parse_unix_time(rest); time && is_time)
        return Position{Kind::time, *time};
    if (rest.starts_with('-')) rest.remove_prefix(1);
    if (const auto count = parse_digits(rest); count && !is_time)
        return Position{Kind::before_end, *count};
    if (const auto time = parse_time(rest, now)) return Position{Kind::time, *time};
    return base::invalid("'" + text + "' is not a position\nUse " + position_help + ".");
}

bool Position::comes_after(Position other) const {
    if (kind != other.kind) return false;
    return kind == Kind::before_end ? value < other.value : value > other.value;
}

bool Position::resembles_unix_time() const {
    constexpr int64_t min_seconds = 1'000'000'000;  // 2001
    return kind == Kind::offset && value >= min_seconds;
}

base::Offset offset_in(OffsetRange range, Position position, base::Offset offset_for_time) {
    base::Offset offset = range.end;
    if (position.kind == Position::Kind::beginning) offset = range.start;
    if (position.kind == Position::Kind::offset) offset = position.value;
    if (position.kind == Position::Kind::before_end) offset = range.end - position.value;
    if (position.kind == Position::Kind::time && offset_for_time >= 0) offset = offset_for_time;
    // The start wins: it is above the last stable offset if an open transaction was trimmed.
    return std::max(range.start, std::min(offset, range.end));
}

}  // namespace cli

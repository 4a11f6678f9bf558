#include "cli/terminal/option_units.h"

#include <charconv>
#include <cstdint>
#include <map>
#include <optional>

#include "cli/terminal/time_text.h"

namespace cli {
namespace {

std::optional<int64_t> parse_size_bytes(std::string_view text) {
    const std::map<std::string_view, int64_t> units{{"kB", 1000},
                                                    {"KB", 1000},
                                                    {"MB", 1'000'000},
                                                    {"GB", 1'000'000'000},
                                                    {"TB", 1'000'000'000'000},
                                                    {"KiB", 1 << 10},
                                                    {"MiB", 1 << 20},
                                                    {"GiB", 1 << 30},
                                                    {"TiB", int64_t{1} << 40}};
    uint32_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const auto unit = units.find(text.substr(static_cast<size_t>(end - text.data())));
    if (error != std::errc{} || unit == units.end() || number > INT64_MAX / unit->second)
        return std::nullopt;
    return number * unit->second;
}

}  // namespace

std::string without_unit(std::string_view key, const std::string& value) {
    std::optional<int64_t> number;
    if (key.ends_with(".ms")) number = parse_duration_ms(value);
    if (key.ends_with(".bytes") || key.ends_with(".bytes.per.second"))
        number = parse_size_bytes(value);
    return number ? std::to_string(*number) : value;
}

}  // namespace cli

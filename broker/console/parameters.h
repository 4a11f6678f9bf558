#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "broker/console/json.h"
#include "common/base/status.h"

namespace broker::console {

/// Parses an integer parameter from `min` to `max`; nullopt if it is absent.
inline base::Result<std::optional<int64_t>> integer_parameter(const Query& query, const char* name,
                                                              int64_t min = 0,
                                                              int64_t max = INT64_MAX) {
    const auto found = query.find(name);
    if (found == query.end()) return std::optional<int64_t>();
    int64_t value = 0;
    if (!absl::SimpleAtoi(found->second, &value) || value < min || value > max)
        return base::invalid(std::string(name) + " must be an integer from " + std::to_string(min) +
                             " to " + std::to_string(max));
    return std::optional(value);
}

/// Parses a parameter whose value is either `on` or `off`; `fallback` if it is absent.
inline base::Result<bool> switch_parameter(const Query& query, const char* name,
                                           const std::string& on, const std::string& off,
                                           bool fallback) {
    const auto found = query.find(name);
    if (found == query.end()) return fallback;
    if (found->second != on && found->second != off)
        return base::invalid(std::string(name) + " must be " + on + " or " + off);
    return found->second == on;
}

}  // namespace broker::console

#pragma once
#include <string>
#include <string_view>

namespace cli {

/// Converts an option's value with a unit (retention.ms=1d, segment.bytes=1GiB) to the number that
/// brokers take. Leaves any other value for the broker to validate.
std::string without_unit(std::string_view key, const std::string& value);

}  // namespace cli

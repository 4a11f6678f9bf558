#pragma once
#include <string>
#include <string_view>

namespace config {

/// A line of a properties file, with its newline, that parse_properties() reads back unchanged.
std::string property_line(std::string_view key, std::string_view value);

}  // namespace config

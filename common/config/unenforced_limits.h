// Options that restrict something in Kafka, and are accepted here without doing so. An operator who
// relies on one gets a warning.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace config {

/// Why the value of a broker or topic option is not enforced; nullopt if it is, or if it restricts
/// nothing.
std::optional<std::string> why_unenforced(std::string_view option, std::string_view value);

/// The same for a dynamic config.
std::optional<std::string> why_unenforced_at_run_time(std::string_view option,
                                                      std::string_view value);

}  // namespace config

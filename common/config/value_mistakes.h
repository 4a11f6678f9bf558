#pragma once
#include <string>
#include <string_view>

namespace config {

/// Describes text that should have been removed or substituted before the node read the value:
/// quotes, a shell variable, a template or a placeholder. Empty if there is none.
std::string value_mistake(std::string_view value);

/// Like value_mistake(), and also detects ~, a URI, and {host} at the start of a path.
std::string path_mistake(std::string_view path);

/// An unknown key, as error messages may show it. Text that can't be an option name is hidden: it
/// may be a line of a private key or a password that follows a missing backslash.
std::string printable_key(std::string_view key);

}  // namespace config

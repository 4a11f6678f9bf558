#pragma once
#include <string>
#include <string_view>

namespace kafka {

/// Escapes and truncates client-supplied text, so that it can neither break nor flood a log line.
std::string printable(std::string_view text);

}  // namespace kafka

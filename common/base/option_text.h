#pragma once
#include <string>
#include <string_view>

#include "common/base/options.h"

namespace base {

/// The canonical form that Kafka's tools show and compare: `compact,delete`, `true`, `3600000`,
/// `0.3`. Text that is not a valid value of the option is returned unchanged.
std::string normalized(const Option&, std::string_view text);

}  // namespace base

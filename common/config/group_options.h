#pragma once
#include <vector>

#include "common/base/options.h"

namespace config {

/// The options of one group.
const base::OptionTable& group_options();

/// The broker options of consumer groups and share groups: defaults, their limits, and the share
/// coordinator.
std::vector<base::Option> group_broker_options();

}  // namespace config

#pragma once
#include <vector>

#include "common/base/options.h"

namespace config {

/// The rows of broker_options() for groups and transactions.
std::vector<base::Option> coordinator_options();

}  // namespace config

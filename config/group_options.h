#pragma once
#include "base/options.h"

namespace config {

/// The group configs that Kafka's tools set. They are stored and described but have no effect:
/// members of classic groups supply their own settings.
const base::OptionTable& group_options();

}  // namespace config

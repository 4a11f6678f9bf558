#pragma once
#include "base/options.h"

namespace config {

/// What Kafka's tools set of groups. It is kept and shown, and changes nothing: members of classic
/// groups bring their own settings.
const base::OptionTable& group_options();

}  // namespace config

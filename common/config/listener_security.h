#pragma once
#include "common/base/status.h"
#include "common/config/dynamic_configs.h"
#include "common/config/server_properties.h"

namespace config {

/// Checks that a listener has what its protocol needs: keys, and usable SASL mechanisms. The error
/// message begins with the option at fault.
base::Status check_client_listener(const ListenerConfig&, const Configs& static_configs);
base::Status check_controller_listener(const ListenerConfig&, const Configs& static_configs);

}  // namespace config

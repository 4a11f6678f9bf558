#pragma once
#include "base/status.h"
#include "config/dynamic_configs.h"
#include "config/server_properties.h"

namespace config {

/// Whether a listener for clients, or the one for nodes, has all that its protocol needs: keys, and
/// mechanisms that somebody can log in by. The message begins with the option at fault.
base::Status check_client_listener(const ListenerConfig&, const Configs& static_configs);
base::Status check_controller_listener(const ListenerConfig&, const Configs& static_configs);

}  // namespace config

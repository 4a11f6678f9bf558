#pragma once
#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/settings.h"
#include "common/metadata/image.h"

namespace broker {

/// The limits that apply to a new connection, given its listener and address.
struct ConnectionLimits {
    size_t max_total = SIZE_MAX;         // max.connections
    size_t max_per_listener = SIZE_MAX;  // listener.name.NAME.max.connections
    size_t max_per_address = SIZE_MAX;   // max.connections.per.ip, or its override
    /// max.connection.creation.rate, per second; 0: no limit.
    double rate = 0;
    double listener_rate = 0;
};

/// The current limits, from the image's dynamic configs and this node's static ones.
ConnectionLimits connection_limits(const metadata::Image&, const Settings&,
                                   const std::string& listener, const std::string& address);

}  // namespace broker

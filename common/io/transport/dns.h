#pragma once
#include <string>

namespace transport {

/// Logs a warning if lookups of the host of HOST:PORT are slow or fail; at most one a minute.
void log_dns_warning(const std::string& address);

/// The target of a gRPC channel to HOST:PORT. gRPC resolves the name for each new channel, and
/// calls wait for that; so while lookups are slow, the target lists the previous addresses.
std::string channel_target(const std::string& address);

}  // namespace transport

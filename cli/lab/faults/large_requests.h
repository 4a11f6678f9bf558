#pragma once
#include <cstddef>
#include <string>

#include "cli/client/access.h"
#include "cli/client/socket.h"
#include "common/base/status.h"

namespace lab {

/// queued.max.request.bytes of brokers that receive large requests.
inline constexpr size_t request_memory_bytes = size_t{64} << 20;

/// Sends concurrent large produce requests to one broker, twice `request_memory_bytes` in total.
/// All of them start before any is complete. They hold no valid batch, so nothing is written.
/// kInternal: a request got no response.
base::Status send_large_requests(const cli::Endpoint& to, const cli::Access& access,
                                 const std::string& topic);

}  // namespace lab

#pragma once
#include <cstddef>
#include <string>

#include "base/status.h"
#include "cli/client/access.h"
#include "cli/client/socket.h"

namespace cli::trial {

/// queued.max.request.bytes of brokers that get large requests.
inline constexpr size_t request_memory_bytes = size_t{64} << 20;

/// Sends large produce requests to one broker side by side, in sum twice of that memory: all have
/// begun before any is whole. Each must be answered. What they bring is no batch, so that nothing
/// is written. kInternal: not all were.
base::Status send_large_requests(const Endpoint& to, const Access& access,
                                 const std::string& topic);

}  // namespace cli::trial

#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/socket.h"
#include "common/io/transport/security.h"

/// TLS for direct calls, with the same checks as on the connections of gRPC's library. Each `done`
/// is called once, possibly inside the call.
namespace transport {

using SecuredCallback = base::Function<void(base::Result<std::unique_ptr<io::Stream>>)>;

/// Performs the handshake with the server at HOST:PORT, and verifies its certificate.
void secure_as_client(std::unique_ptr<io::Stream>, std::shared_ptr<const Security>,
                      const std::string& address, std::optional<uint32_t> shard,
                      std::chrono::milliseconds timeout, SecuredCallback done);

/// Performs the handshake with a client. `done` also receives whether it may call `method`.
void secure_as_server(
    std::unique_ptr<io::Stream>, std::shared_ptr<const Security>, const char* method,
    std::chrono::milliseconds timeout,
    base::Function<void(base::Result<std::unique_ptr<io::Stream>>, const base::Status&)> done);

}  // namespace transport

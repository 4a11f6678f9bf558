#pragma once
#include <chrono>
#include <memory>
#include <string>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/descriptor.h"
#include "common/io/shard.h"
#include "common/io/socket.h"

namespace io {

/// A connection attempt, which is cancelled when this is destroyed. Used on its shard only.
class Connecting {
  public:
    virtual ~Connecting() = default;
};

using ConnectCallback = base::Function<void(base::Result<std::unique_ptr<Stream>>)>;

/// Connects to HOST:PORT, trying each address of the host in turn, with set_tcp_timeout(). `done`
/// runs on the shard, never inside this call. It fails with kUnavailable, and the message ends with
/// "Connection refused" only if every address that this machine can reach refused. If the lookup is
/// slow, the addresses of the previous one are used: see Resolver.
[[nodiscard]] std::unique_ptr<Connecting> connect(Shard&, const std::string& address,
                                                  std::chrono::milliseconds timeout,
                                                  ConnectCallback done);

/// Makes the socket fail once the peer has not acknowledged a SYN or data for so long.
void set_tcp_timeout(int socket, std::chrono::milliseconds);

/// A stream on a connected TCP socket. Call it on the shard.
base::Result<std::unique_ptr<Stream>> adopt(Shard&, Descriptor socket);

}  // namespace io

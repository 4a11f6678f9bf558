#pragma once
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/io/socket_shutdown.h"

namespace broker {

/// Makes the Kafka listeners look dead to clients, without the help of the shards that own their
/// sockets. Otherwise a client of a blocked shard waits for its request timeout.
class ClientPorts {
  public:
    explicit ClientPorts(std::vector<uint16_t> ports) : ports_(std::move(ports)) {}

    /// Closing ends all their connections, and refuses new ones. Fails if a port can't be reopened.
    base::Status set_open(bool open);

  private:
    std::vector<uint16_t> ports_;
    std::optional<io::ClosedListeners> closed_;
};

}  // namespace broker

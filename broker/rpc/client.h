#pragma once
#include <memory>
#include <string>

#include "broker/access/principal.h"

namespace grpc {
class CallbackServerContext;
}
namespace transport {
class Security;
}

namespace broker::rpc {

/// The caller of a gRPC method.
struct Client {
    std::string host;  // numeric address
    std::shared_ptr<const Principal> principal = std::make_shared<const Principal>();
    size_t connection = 0;  // hash of its address and port
};

/// `security` is the listener's; null if the listener is open, and all clients are anonymous.
Client client_of(const grpc::CallbackServerContext&, const transport::Security* security);

/// The anonymous client at the other end of a plaintext socket.
Client client_at(int socket);

/// Identifies the client for its share of the broker's concurrent calls: a hash of its principal,
/// or of its address if it is anonymous.
size_t share_key(const Client&);

/// Extracts the address from a gRPC peer name such as "ipv4:10.0.0.7:41234" or
/// "ipv6:%5B::1%5D:41234".
std::string parse_peer_address(const std::string& peer);

}  // namespace broker::rpc

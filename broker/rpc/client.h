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

/// Who asks.
struct Client {
    std::string host;  // numeric address
    std::shared_ptr<const Who> who = std::make_shared<const Who>();
    size_t connection = 0;  // hash of its address and port
};

/// `security`: of the listener; null: it is open, and nobody is known.
Client client_of(const grpc::CallbackServerContext&, const transport::Security* security);

/// Whose share of the broker's calls it uses, as a hash: its principal's, or without one its
/// address's.
size_t share_of(const Client&);

/// The address in gRPC's name of a peer, "ipv4:10.0.0.7:41234" or "ipv6:%5B::1%5D:41234".
std::string address_in(const std::string& peer);

}  // namespace broker::rpc

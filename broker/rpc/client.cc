#include "broker/rpc/client.h"

#include <grpcpp/server_context.h>

#include "absl/hash/hash.h"
#include "absl/strings/str_replace.h"
#include "common/io/host.h"
#include "common/io/tcp_stream.h"
#include "common/io/transport/security.h"

namespace broker::rpc {

std::string parse_peer_address(const std::string& peer) {
    const std::string text = absl::StrReplaceAll(peer, {{"%5B", "["}, {"%5D", "]"}});
    return io::host_of(text.substr(text.find(':') + 1));
}

size_t share_key(const Client& client) {
    return absl::Hash<std::string>()(client.principal->authenticated ? client.principal->name
                                                                     : client.host);
}

Client client_at(int socket) {
    const std::string address = io::peer_of(socket);
    return {.host = io::host_of(address), .connection = std::hash<std::string>()(address)};
}

Client client_of(const grpc::CallbackServerContext& context, const transport::Security* security) {
    const auto peer = transport::peer_of(context, security);
    const std::string& address = peer.address;
    return {.host = parse_peer_address(address),
            .principal = std::make_shared<const Principal>(
                Principal{.name = peer.principal, .authenticated = peer.known, .node = peer.node}),
            .connection = std::hash<std::string>()(address)};
}

}  // namespace broker::rpc

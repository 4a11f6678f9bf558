#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// gRPC has no call that closes one connection, so its socket is found among those of the process.
namespace transport {

struct OpenSocket {
    int descriptor = -1;
    std::string peer;  // as gRPC names it: "ipv4:10.0.0.7:41234", "ipv6:%5B::1%5D:41234"
    uint16_t local_port = 0;

    bool operator==(const OpenSocket&) const = default;
};

/// Nothing unless the descriptor is a connected IP socket.
std::optional<OpenSocket> socket_at(int descriptor);
/// The connected IP sockets of this process.
std::vector<OpenSocket> open_sockets();

/// Ends the connection in both directions; its owner then sees that and closes the descriptor.
/// False if it has ended meanwhile.
bool shut_down(const OpenSocket&);

/// The peers that HOST:PORT resolves to. Blocks.
std::vector<std::string> resolve_peer(const std::string& address);

}  // namespace transport

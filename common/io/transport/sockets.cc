#include "common/io/transport/sockets.h"

#include <fcntl.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <optional>

#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "common/io/host.h"

namespace transport {

namespace {

/// Returns an empty string unless `address` is an IP address.
std::string peer_name(const sockaddr* address, socklen_t size) {
    if (address->sa_family != AF_INET && address->sa_family != AF_INET6) return "";
    std::array<char, NI_MAXHOST> host_text{};
    std::array<char, NI_MAXSERV> port{};
    if (::getnameinfo(address, size, host_text.data(), host_text.size(), port.data(), port.size(),
                      NI_NUMERICHOST | NI_NUMERICSERV) != 0)
        return "";
    const std::string host = host_text.data();
    // This includes IPv4-mapped IPv6 addresses such as ::ffff:10.0.0.7.
    if (host.find('.') != host.npos && host.find('%') == host.npos)
        return "ipv4:" + host.substr(host.rfind(':') + 1) + ":" + port.data();
    return "ipv6:%5B" + absl::StrReplaceAll(host, {{"%", "%25"}}) + "%5D:" + port.data();
}

}  // namespace

std::optional<OpenSocket> socket_at(int descriptor) {
    sockaddr_storage storage{};
    auto* address = reinterpret_cast<sockaddr*>(&storage);
    socklen_t size = sizeof storage;
    if (::getpeername(descriptor, address, &size) != 0) return std::nullopt;
    std::string peer = peer_name(address, size);
    size = sizeof storage;
    if (peer.empty() || ::getsockname(descriptor, address, &size) != 0) return std::nullopt;
    const in_port_t port = storage.ss_family == AF_INET
                               ? reinterpret_cast<sockaddr_in*>(address)->sin_port
                               : reinterpret_cast<sockaddr_in6*>(address)->sin6_port;
    return OpenSocket{descriptor, std::move(peer), ntohs(port)};
}

std::vector<OpenSocket> open_sockets() {
    std::vector<OpenSocket> out;
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc/self/fd", error), end;
         !error && entry != end; entry.increment(error)) {
        int descriptor = -1;
        if (!absl::SimpleAtoi(entry->path().filename().string(), &descriptor)) continue;
        if (auto socket = socket_at(descriptor)) out.push_back(*std::move(socket));
    }
    return out;
}

bool shut_down(const OpenSocket& socket) {
    if (socket_at(socket.descriptor) != socket) return false;
    // The owner may close the descriptor at any time, and its number be reused, so use a duplicate.
    const int copy = ::fcntl(socket.descriptor, F_DUPFD_CLOEXEC, 0);
    if (copy < 0) return false;
    const bool ended = socket_at(copy) == OpenSocket{copy, socket.peer, socket.local_port} &&
                       ::shutdown(copy, SHUT_RDWR) == 0;
    ::close(copy);
    return ended;
}

std::vector<std::string> resolve_peer(const std::string& address) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const std::string port = address.substr(address.rfind(':') + 1);
    if (::getaddrinfo(io::host_of(address).c_str(), port.c_str(), &hints, &found) != 0) return {};
    std::vector<std::string> out;
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next)
        out.push_back(peer_name(one->ai_addr, one->ai_addrlen));
    ::freeaddrinfo(found);
    return out;
}

}  // namespace transport

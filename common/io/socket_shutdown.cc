#include "common/io/socket_shutdown.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <span>
#include <string>

#include "common/base/file.h"
#include "common/io/errno_status.h"
#include "common/io/freeze_detector.h"
#include "common/io/tcp_stream.h"

namespace io {

namespace {

/// Nothing unless it is a TCP socket.
std::optional<tcp_info> tcp_info_of(int descriptor) {
    tcp_info info{};
    socklen_t size = sizeof info;
    if (::getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return std::nullopt;
    return info;
}

ino_t inode_of(int descriptor) {
    struct stat status {};
    return ::fstat(descriptor, &status) == 0 ? status.st_ino : 0;
}

ClosedListeners::Entry describe_socket(int socket) {
    ClosedListeners::Entry out{.socket = socket, .inode = inode_of(socket)};
    out.address_size = sizeof out.address;
    ::getsockname(socket, reinterpret_cast<sockaddr*>(&out.address), &out.address_size);
    return out;
}

uint16_t port_in(const sockaddr_storage& address) {
    return ntohs(address.ss_family == AF_INET6
                     ? reinterpret_cast<const sockaddr_in6&>(address).sin6_port
                     : reinterpret_cast<const sockaddr_in&>(address).sin_port);
}

/// Nothing unless it is a TCP socket with one of the local `ports`, or these are empty.
std::optional<int> tcp_state_of(int descriptor, std::span<const uint16_t> ports) {
    const auto info = tcp_info_of(descriptor);
    if (!info) return std::nullopt;
    if (!ports.empty() &&
        std::ranges::count(ports, port_in(describe_socket(descriptor).address)) == 0)
        return std::nullopt;
    return info->tcpi_state;
}

}  // namespace

DescriptorRange own_descriptors() {
    const auto status = ProcessStatus::parse(base::read_file("/proc/self/status").value_or(""));
    return {STDERR_FILENO + 1, status.descriptor_slots};
}

bool has_received(DescriptorRange range, uint16_t port, std::chrono::milliseconds time) {
    for (int socket = range.first; socket < range.end; ++socket) {
        const auto info = tcp_info_of(socket);
        if (info && info->tcpi_state == TCP_ESTABLISHED &&
            std::chrono::milliseconds(info->tcpi_last_data_recv) < time &&
            port_in(describe_socket(socket).address) == port)
            return true;
    }
    return false;
}

ClosedListeners shut_down_sockets(DescriptorRange range, std::span<const uint16_t> ports) {
    ClosedListeners closed;
    // Listeners first, because peers reconnect as soon as their connections end.
    for (int socket = range.first; socket < range.end; ++socket) {
        if (tcp_state_of(socket, ports) != TCP_LISTEN || closed.count == closed.entries.size())
            continue;
        closed.entries[closed.count++] = describe_socket(socket);
        // With this option, another process could bind the port of a socket that does not listen.
        set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 0);
        ::shutdown(socket, SHUT_RDWR);
    }
    for (int socket = range.first; socket < range.end; ++socket) {
        const auto state = tcp_state_of(socket, ports);
        if (state && state != TCP_LISTEN && state != TCP_CLOSE) ::shutdown(socket, SHUT_RDWR);
    }
    return closed;
}

base::Status listen_again(const ClosedListeners& closed) {
    for (const auto& [socket, inode, address, size] :
         std::span(closed.entries).first(closed.count)) {
        if (inode_of(socket) != inode) continue;
        set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
        // A socket that was bound to port 0 has lost its port. Any other is still bound: EINVAL.
        const bool is_bound =
            ::bind(socket, reinterpret_cast<const sockaddr*>(&address), size) == 0 ||
            errno == EINVAL;
        if (is_bound && ::listen(socket, SOMAXCONN) == 0) continue;
        const int error = errno;
        return errno_status(error, "port " + std::to_string(port_in(address)) + ": listen");
    }
    return base::ok();
}

}  // namespace io

#include "cli/lab/faults/silence.h"

#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string>

namespace lab {
namespace {

template <class T>
bool set_socket_option(int socket, int name, const T& value) {
    return ::setsockopt(socket, SOL_SOCKET, name, &value, sizeof value) == 0;
}

/// Demands a higher time to live than packets have. A socket filter needs privileges on recent
/// kernels.
bool drop_all_packets(int socket) {
    const int max_ttl = 255;
    // This fails for IPv4 sockets, which don't need it.
    ::setsockopt(socket, IPPROTO_IPV6, IPV6_MINHOPCOUNT, &max_ttl, sizeof max_ttl);
    return ::setsockopt(socket, IPPROTO_IP, IP_MINTTL, &max_ttl, sizeof max_ttl) == 0;
}

bool is_tcp_socket(int descriptor) {
    int protocol = 0;
    socklen_t size = sizeof protocol;
    return ::getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, &protocol, &size) == 0 &&
           protocol == IPPROTO_TCP;
}

}  // namespace

Silence::~Silence() {
    for (const int socket : sockets_) {
        set_socket_option(socket, SO_LINGER, linger{.l_onoff = 1, .l_linger = 0});
        ::close(socket);
    }
}

bool Silence::adopt_sockets(pid_t child) {
    namespace fs = std::filesystem;
    const auto process = static_cast<int>(::syscall(SYS_pidfd_open, child, 0));
    if (process < 0) return false;
    std::error_code error;
    for (fs::directory_iterator next("/proc/" + std::to_string(child) + "/fd", error), end;
         !error && next != end; next.increment(error)) {
        const int number = std::stoi(next->path().filename().string());
        const auto copy = static_cast<int>(::syscall(SYS_pidfd_getfd, process, number, 0));
        if (copy < 0) continue;
        if (is_tcp_socket(copy) && drop_all_packets(copy)) sockets_.push_back(copy);
        else ::close(copy);
    }
    ::close(process);
    return !sockets_.empty();
}

base::Status Silence::occupy(uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket >= 0) sockets_.push_back(socket);
    if (socket >= 0 && set_socket_option(socket, SO_REUSEADDR, 1) && drop_all_packets(socket) &&
        ::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
        ::listen(socket, 1) == 0)
        return base::ok();
    return base::precondition("can't silence port " + std::to_string(port) + ": " +
                              std::strerror(errno));
}

bool Silence::has_dropped_packets() const {
    return std::ranges::any_of(sockets_, [](int socket) {
        std::array<uint32_t, SK_MEMINFO_VARS> counters{};
        socklen_t size = sizeof counters;
        return ::getsockopt(socket, SOL_SOCKET, SO_MEMINFO, counters.data(), &size) == 0 &&
               counters[SK_MEMINFO_DROPS] > 0;
    });
}

}  // namespace lab

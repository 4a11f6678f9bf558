#pragma once
#include <sys/socket.h>
#include <sys/types.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>

#include "common/base/status.h"

/// Makes a process look dead to its TCP peers, and undoes that. has_received() and
/// shut_down_sockets() neither allocate nor lock, so a child process may call them without an exec.
namespace io {

/// The descriptors from `first` to before `end`. Those that are not TCP sockets are ignored.
struct DescriptorRange {
    int first = 0;
    int end = 0;
};

/// Covers all that this process has open now.
DescriptorRange own_descriptors();

/// Listening sockets that were shut down. Trivially copyable.
struct ClosedListeners {
    struct Entry {
        int socket = -1;
        ino_t inode = 0;  // the descriptor may be closed and reused
        sockaddr_storage address{};
        socklen_t address_size = 0;
    };
    std::array<Entry, 24> entries{};  // any further listeners stay open
    size_t count = 0;
};

/// Whether a connection to the local `port` has received data during the last `time`.
bool has_received(DescriptorRange, uint16_t port, std::chrono::milliseconds time);

/// Ends all connections, and refuses new ones; only on these local `ports`, if any are given.
/// Descriptors stay open, and ports stay bound.
ClosedListeners shut_down_sockets(DescriptorRange, std::span<const uint16_t> ports = {});

/// Skips the sockets that have been closed since.
base::Status listen_again(const ClosedListeners&);

}  // namespace io

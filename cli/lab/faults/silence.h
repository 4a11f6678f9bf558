#pragma once
#include <sys/types.h>

#include <cstdint>
#include <vector>

#include "common/base/status.h"

namespace lab {

/// Makes a dead process look like a dead machine: packets to its ports are dropped, and no
/// connection is closed or refused. This process holds the sockets, each set to drop
/// everything, which needs no root.
class Silence {
  public:
    Silence() = default;
    /// Resets the connections, as a machine does once it has booted.
    ~Silence();
    Silence(const Silence&) = delete;

    /// Takes over the TCP sockets of a paused child, so that they outlive it. False: it has none,
    /// or the system forbids it, as the default seccomp profiles of containers do.
    bool adopt_sockets(pid_t child);
    /// Occupies a free port of 127.0.0.1.
    base::Status occupy(uint16_t port);
    bool has_dropped_packets() const;

  private:
    std::vector<int> sockets_;
};

}  // namespace lab

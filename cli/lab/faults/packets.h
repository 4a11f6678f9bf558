#pragma once
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"

namespace lab {

/// Drops packets to or from local ports, which cuts a node off in one direction, or throttles them.
/// It works only in a network with nothing but loopback, such as `unshare --net` creates.
class Packets {
  public:
    /// `log_path` receives the output of iptables and tc.
    explicit Packets(std::string log_path) : log_path_(std::move(log_path)) {}

    /// kFailedPrecondition: another interface is up, or the process does not run as root.
    static base::Status can_drop();

    enum class Direction : uint8_t { to, from };
    /// Drops the packets that are longer than `max_bytes`, including their headers; with 0, all.
    base::Status drop(uint16_t port, Direction direction, int max_bytes) const;
    /// Whether any packet of that port was dropped since drop().
    bool were_dropped(uint16_t port) const;
    /// Removes all drop rules of that port and size.
    base::Status pass(uint16_t port, int max_bytes) const;

    /// Limits all traffic from and to these ports together.
    base::Status throttle(const std::vector<uint16_t>& ports, int bytes_per_second) const;
    /// Whether any packet was delayed since throttle().
    bool were_delayed() const;
    base::Status unthrottle() const;

  private:
    std::string log_path_;
};

}  // namespace lab

#pragma once
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/status.h"

namespace cli::trial {

/// Drops packets to or from ports of this machine, so that a node is cut off in one direction, or
/// slows them down. It does so only in a network of loopback alone, as `unshare --net` makes it.
class Packets {
  public:
    /// `log_path`: where iptables and tc print to.
    explicit Packets(std::string log_path) : log_path_(std::move(log_path)) {}

    /// kFailedPrecondition: the network leads elsewhere too, or this is not root's process.
    static base::Status can_drop();

    enum class Way : uint8_t { to, from };
    base::Status drop(uint16_t port, Way way) const;
    /// Whether any was dropped since.
    bool were_dropped(uint16_t port) const;
    /// Lets all of that port pass again.
    base::Status pass(uint16_t port) const;

    /// Limits all traffic from and to these ports together.
    base::Status throttle(const std::vector<uint16_t>& ports, int megabytes_per_second) const;
    /// Whether any packet has had to wait since.
    bool were_delayed() const;
    base::Status unthrottle() const;

  private:
    std::string log_path_;
};

}  // namespace cli::trial

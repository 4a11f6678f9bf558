#pragma once
#include <vector>

#include "cli/local/cluster.h"
#include "common/io/descriptor.h"

namespace cli::local {

/// Keeps other clusters from choosing the same free ports. Hold it until the brokers listen.
class PortClaim {
  public:
    /// Keeps the members' ports if all are free. Otherwise assigns others, at their usual distances
    /// from each other. `all` is sorted by id; a member without ports has port 0.
    static base::Result<PortClaim> assign_free_ports(std::vector<Member>& all);

  private:
    bool claim(uint16_t port);
    /// All ports of the brokers with these Kafka ports.
    bool claim_range(int first, int last);

    std::vector<io::Descriptor> locks_;
};

}  // namespace cli::local

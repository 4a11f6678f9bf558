#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/function.h"
#include "base/status.h"
#include "cli/client/kafka_client.h"
#include "cli/terminal/common.h"
#include "lab/cluster/leaders.h"

namespace cli::trial {

/// How a partition leaves a broker, and comes back to be led there.
struct Visit {
    size_t partition = 0;
    std::vector<int32_t> away, back;  // its replicas then, the preferred leader first
};
/// Of a partition that the broker leads, or else has a replica of. kFailedPrecondition: there is
/// none, or no other broker.
base::Result<Visit> visit_of(int32_t broker, const std::vector<int32_t>& all,
                             const std::vector<Told>& partitions);
/// Whether these are its replicas, and in sync.
bool lies_on(const Told&, std::vector<int32_t> replicas);

/// Asks for partitions of one topic to be moved, and led by their preferred replica.
class Reassignment {
  public:
    Reassignment(const Common& clients, std::string topic)
        : clients_(clients), topic_(std::move(topic)) {}

    base::Status move(size_t partition, const std::vector<int32_t>& replicas) const;
    base::Status elect_preferred(size_t partition) const;

  private:
    base::Status ask_controller(base::Function<base::Status(KafkaClient&)> ask) const;

    const Common& clients_;
    std::string topic_;
};

}  // namespace cli::trial

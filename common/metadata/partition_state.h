#pragma once
#include <cstddef>
#include <optional>
#include <vector>

#include "common/config/view.h"
#include "common/metadata/image.h"

namespace metadata {

/// How a partition does, by the metadata.
struct PartitionState {
    int min_isr = 1;                // in force: never more than it has replicas
    bool offline = false;           // nobody leads it
    bool under_replicated = false;  // a replica is not in sync; one that a move adds doesn't count
    bool under_min_isr = false;     // acks=all is refused
    bool at_min_isr = false;        // and would be with one replica less in sync
};

/// Tells it of any partition of an image. Looks min.insync.replicas up once for all topics that say
/// nothing of their own, as there may be thousands.
class PartitionStates {
  public:
    /// Both outlive this.
    PartitionStates(const Image&, const config::Configs& static_configs);

    /// As configured: it may be more than a partition has replicas.
    int min_isr(const Topic&) const;
    PartitionState of(const Topic&, const Partition&) const;

  private:
    const config::ConfigView configs_;
    const int min_isr_;  // of topics without their own
};

/// The replicas that held every committed record when the last one was committed: the ISR, the ELR
/// and the last known ELR.
std::vector<base::BrokerId> last_complete_replicas(const Partition&);

/// Replicas that are offline or corrupt, or whose broker is not in service.
std::vector<base::BrokerId> unavailable_replicas(const Image&, const Partition&);

/// As Kafka's messages have them.
std::vector<int32_t> plain_ids(const std::vector<base::BrokerId>&);

/// The brokers that a partition without a leader waits for. Empty: only an unclean election helps.
std::vector<base::BrokerId> awaited_replicas(const Partition&);

/// Whether the change gave it a leader that was not known to have every committed record.
bool is_unclean_election(const Partition& before, const Partition& after);

/// How many partitions are so.
struct PartitionCounts {
    size_t partitions = 0;
    size_t offline = 0;
    size_t corrupt = 0;  // its leader can't read some of the records
    size_t under_replicated = 0;
    size_t under_min_isr = 0;
    size_t at_min_isr = 0;
    size_t reassigned = 0;       // on their way to other brokers
    size_t led_by_stand_in = 0;  // not by their first replica
};

/// Of the whole cluster, or of those that `leader` leads.
PartitionCounts count_partitions(const Image&, const config::Configs& static_configs,
                                 std::optional<base::BrokerId> leader = std::nullopt);

}  // namespace metadata

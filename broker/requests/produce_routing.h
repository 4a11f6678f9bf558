#pragma once
#include <optional>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "broker/requests/refused_batches.h"
#include "common/base/ids.h"

namespace broker {

/// Where the batches of idempotent producers go that come on one connection for whoever leads.
///
/// Such a producer sends several batches of a partition behind each other. When the partition has
/// got another leader, the old one refuses those that it has not appended yet, and the producer
/// sends them again in order. A batch that was on its way behind them must not get to the new
/// leader first: that may not know the producer yet, and would take any sequence for the beginning.
/// So what comes for the first time since the change goes to the old leader still, which refuses
/// it. Bounded; pure.
class ProduceRouting {
  public:
    struct Sent {
        RefusedBatches::Batch batch;
        base::BrokerId leader;  // now
    };
    /// The broker that batches which came together, one at least, are to go to.
    base::BrokerId broker_for(const std::vector<Sent>& together);

    /// Partitions that are remembered, and those of one request.
    static constexpr size_t most = 10'000;

  private:
    struct Way {
        base::BrokerId to{-1};
        /// The first batch that has gone there though it did not lead any more.
        std::optional<RefusedBatches::Batch> late;
    };
    bool is_late(const Sent&) const;

    absl::flat_hash_map<base::TopicPartition, Way> ways_;
};

}  // namespace broker

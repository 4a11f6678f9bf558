#pragma once
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/batch_bytes.h"
#include "replication/replica/replica.h"
#include "replication/unknown_producers.h"
#include "storage/log.h"

namespace replication {

/// Finds the batches that may have overtaken others on their way to a new leader; UnknownProducers
/// says why. The checks read the shard's clock only for such a batch, as they run for each produce.
class ProducerOrder {
  public:
    /// Call after each change of the role.
    void follow_role(const replica::Replica&, base::InstantMs now);
    /// Call periodically.
    void expire(base::InstantMs now) { unknown_.expire(now); }

    /// Call before the append. Returns whether earlier batches of its producer may still come.
    bool comes_too_early(const kafka::BatchView& header, const storage::Log&, const io::Shard&);
    /// Call with the outcome of the append. Returns whether the log has rejected the batch for its
    /// sequence, and its producer has only just turned to this leader.
    bool has_overtaken(base::ProducerId, const kafka::Outcome<storage::Appended>&,
                       const storage::Log&, const replica::Replica&, const io::Shard&);

  private:
    UnknownProducers unknown_;
    bool has_followed_ = false;  // in this process: clients may come from another leader
};

}  // namespace replication

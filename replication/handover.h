#pragma once
#include <memory>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "replication/partition_events.h"
#include "replication/replica/replica.h"

namespace replication {

/// Holds back the assignment of a planned change of the leader until it loses no record, or until a
/// deadline. To the replica it is no more than metadata that arrives later. See
/// docs/decisions/0050-a-handover-is-late-metadata.md.
class Handover {
  public:
    using Assign = base::Function<void(const replica::Assignment&)>;

    /// Calls `assign` with `next` when the handover ends, and then `done`. Call it only if the
    /// replica awaits a handover. The shard and the replica must outlive it.
    void begin(io::Shard&, const replica::Replica&, PartitionEvents,
               const replica::Assignment& next, base::InstantMs deadline, Assign assign,
               base::Function<void()> done);
    bool in_progress() const { return pending_ != nullptr; }
    /// Call after each event of the replica while in progress. `acknowledged` is the end of the
    /// records that were acknowledged before they were committed.
    void poll(base::Offset acknowledged);
    /// Drops the assignment, if there is one, and posts its `done`.
    void cancel();

  private:
    struct Pending {
        io::Shard& shard;
        const replica::Replica& replica;
        replica::Assignment next;
        Assign assign;
        base::Function<void()> done;
        std::unique_ptr<io::Timer> timer = nullptr;
        bool is_ready = false;
    };

    void finish();

    std::unique_ptr<Pending> pending_;
};

}  // namespace replication

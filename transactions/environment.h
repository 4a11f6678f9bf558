#pragma once
#include <cstdint>

#include "base/function.h"
#include "kafka/errors.h"
#include "transactions/effects.h"
#include "transactions/records.h"

namespace io {
class Shard;
}

namespace transactions {

/// What the coordinators need of the broker. Called on `from` or `here`, a shard; completions run
/// there, perhaps inside the call. It must outlive the coordinators, and so must what it completes.
struct Outside {
    virtual ~Outside() = default;

    /// Has each of the partitions' leaders write its marker. `marked` runs once for each partition,
    /// with the leader's answer or why there is none: see Transactions.
    virtual void write_markers(
        io::Shard& from, Markers,
        base::Function<void(const Partition&, kafka::ErrorCode answer)> marked) = 0;
    /// A producer id that no producer has had, from the controller.
    virtual void new_producer_id(io::Shard& from,
                                 base::Function<void(kafka::Outcome<int64_t>)> done) = 0;

    /// Whether the metadata that the shard knows has the partition.
    virtual bool exists(const io::Shard& here, const Partition&) const = 0;
    /// The cluster's finalized level of the feature `transaction.version`.
    virtual int16_t transaction_version(const io::Shard& here) const = 0;
};

}  // namespace transactions

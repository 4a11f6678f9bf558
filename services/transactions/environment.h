#pragma once
#include <cstdint>

#include "common/base/function.h"
#include "common/kafka/errors.h"
#include "services/transactions/effects.h"
#include "services/transactions/records.h"

namespace io {
class Shard;
}

namespace transactions {

/// The broker services that coordinators use. Each function is called on the shard `from` or
/// `here`. Callbacks run on that shard, possibly inside the call. The environment, and any
/// operation that it has in flight, must outlive the coordinators.
struct Environment {
    virtual ~Environment() = default;

    /// Sends the markers to the partitions' leaders. `marked` runs once per partition, with the
    /// leader's result or the reason why there is none: see Transactions.
    virtual void write_markers(
        io::Shard& from, Markers,
        base::Function<void(const Partition&, kafka::ErrorCode result)> marked) = 0;
    /// Allocates an unused producer id from the controller.
    virtual void new_producer_id(io::Shard& from,
                                 base::Function<void(kafka::Outcome<int64_t>)> done) = 0;

    /// Whether the partition exists in the shard's metadata.
    virtual bool exists(const io::Shard& here, const Partition&) const = 0;
    /// The cluster's finalized level of the feature `transaction.version`.
    virtual int16_t transaction_version(const io::Shard& here) const = 0;
};

}  // namespace transactions

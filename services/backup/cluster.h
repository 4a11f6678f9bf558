#pragma once
#include <chrono>
#include <cstdint>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/messages/backups.h"
#include "common/metadata/image.h"

namespace backup {

struct Fetched {
    base::Bytes batches;
    /// Those with an aborted transaction that spans the fetch offset. Only with `read_committed`.
    std::vector<base::ProducerId> aborted_producers = {};
};

enum class Isolation : int8_t { read_uncommitted, read_committed };

/// The cluster that a backup is taken of. Calls block, and may come from several threads. They fail
/// with kAborted if a later attempt may succeed, and with kCancelled once the broker stops.
class Cluster {
  public:
    virtual ~Cluster() = default;

    /// Has every change that was committed before the call.
    virtual base::Result<metadata::ImagePtr> newest_image() = 0;
    virtual base::Result<kafka::CutBackupResponse> call(base::BrokerId,
                                                        kafka::CutBackupRequest) = 0;
    /// Whole batches from the one that has the offset, or the next one. None while they are loaded
    /// from the tier. kOutOfRange if the offset is not in the partition.
    virtual base::Result<Fetched> fetch(const metadata::Topic&, const metadata::Partition&,
                                        base::Offset, Isolation) = 0;

    /// Fails if the broker is a clone, or its bucket a copy of the others'.
    virtual base::Status check_is_no_copy() { return base::ok(); }

    virtual base::Status sleep(std::chrono::milliseconds) = 0;
    virtual base::InstantMs now() = 0;
    /// It dates backups. The trusted time lags after a long stop, and only decides what expires.
    virtual base::TimestampMs wall_time() { return trusted_time(); }
    /// See io::trusted_clock.
    virtual base::TimestampMs trusted_time() = 0;
    virtual uint64_t random() = 0;
};

}  // namespace backup

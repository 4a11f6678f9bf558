#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/records/batch.h"

namespace kafka {

/// The end of a producer's transaction: a control batch with one record, which the coordinator
/// sends to every partition of the transaction (KIP-98).
struct TransactionMarker {
    base::ProducerId producer{-1};
    int16_t producer_epoch = -1;
    int32_t coordinator_epoch = -1;
    bool committed = false;  // else aborted

    bool operator==(const TransactionMarker&) const = default;
};

/// The size of every marker batch, in bytes.
inline constexpr size_t marker_batch_size = 78;

base::Bytes build_marker(const TransactionMarker&, base::TimestampMs now);

/// Returns nullopt if the batch is not a marker: its control record is missing, malformed or of
/// another type. Never reads past the batch's bytes, so a bare header is safe to pass.
std::optional<TransactionMarker> parse_marker(const BatchView&);

}  // namespace kafka

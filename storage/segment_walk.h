#pragma once
#include <memory>
#include <span>

#include "absl/functional/function_ref.h"
#include "common/base/status.h"
#include "common/kafka/records/batch.h"
#include "storage/segment.h"

namespace storage {

/// Consecutive segments of a log.
using SegmentSpan = std::span<const std::unique_ptr<Segment>>;

/// Visits the batches with offsets in [from, to) until `visit` returns false. Only markers include
/// their records. kDataLoss on corruption. Blocks.
base::Status walk_batches(SegmentSpan, base::Offset from, base::Offset to,
                          absl::FunctionRef<bool(const kafka::BatchView&)> visit);

}  // namespace storage

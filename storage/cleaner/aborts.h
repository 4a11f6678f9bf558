#pragma once
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/kafka/records/batch.h"
#include "storage/aborted.h"

namespace storage::cleaner {

/// Finds the batches of a log that belong to aborted transactions. A log may have millions of
/// those, so they are loaded for one range of offsets at a time.
class Aborts {
  public:
    /// `all` must cover every batch that will be queried.
    explicit Aborts(AbortedSearch all) : all_(std::move(all)) {}

    /// Whether a transactional batch was aborted. Fast for batches in offset order. Blocks.
    base::Result<bool> is_aborted(const kafka::BatchView&);

  private:
    base::Status load(base::Offset from);

    AbortedSearch all_;
    base::Offset from_ = 0;  // `cached_` is complete for [from_, to_)
    base::Offset to_ = 0;
    absl::flat_hash_map<base::ProducerId, std::vector<AbortedTransaction>> cached_;
};

}  // namespace storage::cleaner

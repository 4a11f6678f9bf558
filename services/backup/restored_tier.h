#pragma once
#include <cstdint>
#include <functional>

#include "common/base/tier.h"
#include "services/backup/reader.h"
#include "storage/tiering/upload.h"

namespace backup {

/// The bucket of a restored cluster.
struct TierTarget {
    Objects& objects;
    int64_t bucket_id = 0;
    std::function<uint64_t()> random;  // from any thread
    base::TimestampMs now = 0;
    tiering::Limits limits = {};
    size_t max_pending_uploads = 2;  // while the next object is built
};

/// Writes the records before a partition's local start as its first tier, which must not be empty.
/// Blocks.
base::Result<base::Tier> restore_tier(const PartitionReader&, const base::TopicPartition&,
                                      const TierTarget&);

}  // namespace backup

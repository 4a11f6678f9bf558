#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/tier.h"
#include "common/io/memory_budget.h"
#include "storage/tiering/bucket.h"
#include "storage/tiering/cache.h"

namespace tiering {

/// A partition in one epoch of its leader.
struct Leadership {
    base::TopicPartition id;
    base::LeaderEpoch epoch = -1;
    std::string name;  // like orders-3
};

/// The broker's part in a commit.
class Committer {
  public:
    virtual ~Committer() = default;
    /// Reads the bucket's id from the store. `done` runs on the caller's shard.
    virtual void read_bucket_id(base::Function<void(base::Result<int64_t>)> done) = 0;
    /// Takes a proposal to the controller. `done` runs on the caller's shard; after a success,
    /// normally once the partition has the new tier. A proposal that has failed may still be
    /// committed.
    virtual void commit(const Leadership&, const base::Tier&,
                        base::Function<void(base::Status)> done) = 0;
};

/// Shared by the tiered partitions of one shard, which it outlives.
struct Context {
    io::Shard& shard;
    Bucket& bucket;
    Cache& cache;
    Committer& committer;
    io::MemoryBudget& upload_memory;  // shared by all shards
    base::Function<uint64_t()> random;
    Limits limits = {};
    /// The id if this broker may write to the bucket; unset while it waits to know.
    std::optional<base::Result<int64_t>> bucket_id = {};
    uint64_t uploaded_bytes = 0;
    /// Gets each failure of a partition that a retry has not ended.
    base::Function<void(std::string)> on_lasting_failure = [](const std::string&) {};
};

}  // namespace tiering

#pragma once
#include <span>

#include "absl/container/flat_hash_set.h"
#include "common/kafka/records/batch.h"

namespace kafka {

/// Identifies the batches of aborted transactions in a fetched partition. Batches must be passed in
/// offset order. `Aborted` has a producer_id and a first_offset, as in Kafka's Fetch response.
template <class Aborted>
class AbortedBatches {
  public:
    AbortedBatches() = default;
    explicit AbortedBatches(std::span<const Aborted> by_first_offset) : next_(by_first_offset) {}

    bool contains(const BatchView& batch) {
        for (; !next_.empty() && next_.front().first_offset <= batch.last_offset();
             next_ = next_.subspan(1))
            producers_.insert(next_.front().producer_id);
        if (!batch.transactional()) return false;
        const auto id = batch.producer_id().value;
        // After its marker, the producer's batches belong to another transaction.
        return batch.control() ? producers_.erase(id) > 0 : producers_.contains(id);
    }

  private:
    std::span<const Aborted> next_;
    absl::flat_hash_set<int64_t> producers_;
};

}  // namespace kafka

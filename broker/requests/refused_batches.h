#pragma once
#include <atomic>
#include <cstdint>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"

namespace broker {

/// The batches of idempotent producers on one connection that were refused for a while: with an
/// error after which clients send the same again. What a producer had sent behind such a batch may
/// be too early then, which is no loss: with error 45 librdkafka takes a new epoch for all its
/// partitions, and sends again, under sequence numbers that nobody has seen, also what was appended
/// elsewhere and not answered yet. So what waits for a refused batch is refused like it, and is
/// sent again behind it. Bounded; pure.
class RefusedBatches {
  public:
    struct Batch {
        base::TopicPartition partition;
        base::ProducerId producer{-1};
        int16_t epoch = -1;
        int32_t first_sequence = -1;

        /// Whether the same producer has sent it behind that one.
        bool follows(const Batch& other) const;
    };

    /// `why` is what the batch is refused with, in the order in which they came. What to tell the
    /// client: `why`, unless it is 45 and the batch was sent behind a refused one.
    kafka::ErrorCode refused(const Batch&, kafka::ErrorCode why, base::InstantMs now);
    /// It is in the log now.
    void accepted(const Batch&);
    /// Now and then: forgets all of them, and their memory, once the newest does not matter.
    void look(base::InstantMs now);

    /// What the shards of the partitions have refused, counted there, and how much of it has been
    /// told here. Both only grow: if there are more when a batch arrives at its partition than were
    /// told when it was sent there, it may follow one of those.
    std::atomic<uint64_t> refusals = 0;
    uint64_t refusals_told = 0;

    /// For as long as clients wait for an answer (request.timeout.ms): who has it sends in order
    /// again, and what was on its way may come that late, as large requests wait for memory.
    static constexpr base::InstantMs kept_ms = 30'000;
    /// Partitions that are remembered.
    static constexpr size_t most = 10'000;

  private:
    struct Refused {
        Batch first;
        kafka::ErrorCode why = kafka::ErrorCode::none;
        base::InstantMs at = 0;
    };
    using Key = std::pair<base::TopicPartition, base::ProducerId>;
    static Key key(const Batch& batch) { return {batch.partition, batch.producer}; }
    void make_room(base::InstantMs now);

    absl::flat_hash_map<Key, Refused> refused_;
    base::InstantMs newest_at_ = 0;
};

}  // namespace broker

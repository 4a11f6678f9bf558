#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace replication {

/// Tracks the idempotent producers that a new leader does not know, or has not heard from. Bounded;
/// pure.
///
/// A log accepts any sequence number from an unknown producer, as its state may have expired. But
/// batches that only the former leader had are resent, not always in order. If the second batch
/// were appended first, the first could no longer follow, yet librdkafka would report it as
/// delivered: it considers a batch appended once a later one is. So for a while the producer must
/// retry such batches, until the one with sequence 0 is in the log. If that never arrives, the
/// state had really expired, and the lowest batch received is accepted.
///
/// For a known producer, a log rejects such a batch with out_of_order_sequence_number. librdkafka
/// then bumps its epoch for all partitions and resends under new sequence numbers, including
/// batches that the former leader had replicated but not acknowledged. It sends out of order only
/// to a leader it has just switched to. So until this leader has acknowledged a batch of the
/// producer, it responds once with an error that makes the producer resend the same batches in
/// order.
class UnknownProducers {
  public:
    struct Batch {
        base::ProducerId producer{-1};
        int16_t epoch = -1;
        int32_t first_sequence = -1;
    };

    /// Call on becoming leader if the log may lack records that another leader had, or that this
    /// replica had before a crash.
    void watch(base::InstantMs now);
    /// Whether to reject the batch for now. Call only if the log does not know its producer.
    bool must_wait(const Batch&, base::InstantMs now);
    /// Returns true on the first call for a producer, unless too many are tracked.
    bool is_first_contact(base::ProducerId, base::InstantMs now);
    /// Call periodically. Frees the memory once the watch period is over.
    void expire(base::InstantMs now);

    /// Longer than the default delivery timeouts: five minutes in librdkafka, two in Java.
    static constexpr base::InstantMs watched_ms = 360'000;
    /// Counted from a producer's first attempt. Clients back off for 0.1 to 1 s between attempts.
    static constexpr base::InstantMs wait_ms = 3'000;
    /// Further producers also wait, until there is space to track them.
    static constexpr size_t max_producers = 1'000;

  private:
    struct Waiting {
        Batch first;  // the lowest sequence received
        base::InstantMs since = 0;
    };
    bool make_room(base::InstantMs now);

    std::optional<base::InstantMs> watching_since_;
    std::map<base::ProducerId, Waiting> waiting_;
    std::set<base::ProducerId> contacted_;
};

}  // namespace replication

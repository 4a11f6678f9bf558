#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "base/ids.h"
#include "base/time.h"

namespace replication {

/// The idempotent producers that a new leader does not know, or has not heard from.
///
/// A log takes any sequence number of a producer that it does not know, as what it knew of it may
/// have expired. But what only the former leader had is sent again, and not always in order. If the
/// second batch got into the log first, the first one could not follow any more, and librdkafka
/// would tell that it is there: it takes a batch for appended once a later one is. So for some time
/// the producer has to send such batches again, until the one with sequence 0 is in the log. If
/// that does not come, the producer's state was really gone, and the first of those that came is
/// taken.
///
/// Of a producer that it knows, a log refuses such a batch with error 45. librdkafka then takes a
/// new epoch for all its partitions, and sends again, under sequence numbers that nobody has seen,
/// also what the former leader had passed on and not answered. It sends out of order only to a
/// leader that it has just turned to. So until this one has acknowledged a batch of the producer,
/// it answers once with an error after which the same is sent again, in order. Bounded; pure.
class UnknownProducers {
  public:
    struct Batch {
        base::ProducerId producer{-1};
        int16_t epoch = -1;
        int32_t first_sequence = -1;
    };

    /// This replica leads from now on, and its log may lack what another leader had, or it had
    /// itself before a crash.
    void watch(base::InstantMs now);
    /// Whether a batch is refused for now; to be asked only if the log does not know its producer.
    bool must_wait(const Batch&, base::InstantMs now);
    /// Whether it is the first time that this is asked of a producer. Never if there are too many.
    bool first_heard(base::ProducerId, base::InstantMs now);
    /// Now and then: gives back the memory once nobody has to wait any more.
    void look(base::InstantMs now);

    /// Longer than producers try to deliver a batch by default: five minutes of librdkafka's, two
    /// of Java's.
    static constexpr base::InstantMs watched_ms = 360'000;
    /// From a producer's first attempt on. Clients pause for 0.1 to 1 s before the next.
    static constexpr base::InstantMs wait_ms = 3'000;
    /// Producers that are remembered. Others wait as well, until there is room for them.
    static constexpr size_t most = 1'000;

  private:
    struct Waiting {
        Batch first;  // of those that came
        base::InstantMs since = 0;
    };
    bool make_room(base::InstantMs now);

    std::optional<base::InstantMs> watching_since_;
    std::map<base::ProducerId, Waiting> waiting_;
    std::set<base::ProducerId> heard_;
};

}  // namespace replication

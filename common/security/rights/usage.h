#pragma once
#include <cstdint>
#include <vector>

#include "common/base/throttle.h"
#include "common/base/time.h"

namespace rights {

/// quota.window.num and quota.window.size.seconds.
struct Windows {
    int count = 11;
    int64_t ms = 1000;
};

/// Measures a rate for a quota as Kafka does: over the most recent windows, including the current
/// one. The limit is passed to each call, so a changed limit applies immediately.
class Usage {
  public:
    explicit Usage(Windows windows = {}) : windows_(windows) {}

    /// A negative amount undoes earlier usage, as for a fetch that gets an empty response.
    void add(double amount, base::InstantMs now);
    double per_second(base::InstantMs now) const;
    /// How long the client must pause to fall back to the limit; 0 if it is within the limit.
    int64_t throttle_ms(double limit, base::InstantMs now) const;
    /// The largest amount that can be used in one step without throttling. Fetches are capped at
    /// this size, as a larger one would be throttled forever (KAFKA-9677).
    double max_burst(double limit) const;

  private:
    struct Window {
        base::InstantMs start = 0;
        base::InstantMs last = 0;  // the time of the last add()
        double amount = 0;
    };
    struct Measured {
        double amount = 0;
        int64_t ms = 0;
    };
    Measured measured(base::InstantMs now) const;

    Windows windows_;
    std::vector<Window> ring_;  // a ring with one more window than is counted
    size_t current_ = 0;
};

/// controller_mutation_rate: a token bucket of partitions to create or delete. A request of any
/// size is admitted while the balance is positive, so that large ones can pass at all (KIP-599).
class Mutations {
  public:
    explicit Mutations(double partitions_per_s, Windows windows = {});

    void set_rate(double partitions_per_s, base::InstantMs now);
    /// Charges the request and returns 0 if it is admitted; otherwise returns the ms to wait.
    int64_t try_spend(int64_t partitions, base::InstantMs now);
    /// For request versions that can't be rejected: charges it, and returns the throttle time.
    int64_t spend(int64_t partitions, base::InstantMs now);

  private:
    base::Throttle bucket_;
};

}  // namespace rights

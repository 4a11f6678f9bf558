#pragma once
#include <cstdint>
#include <map>

#include "absl/container/flat_hash_map.h"
#include "common/base/function.h"
#include "common/base/ids.h"

namespace replication {

/// Fetches that wait for an offset of one partition to become readable. Timeouts are up to the
/// caller, as one request may wait for many partitions. Used on one shard.
class DelayedFetches {
    struct Fetch {
        uint64_t key = 0;
        base::Function<void()> wake;
    };
    using Fetches = std::multimap<base::Offset, Fetch>;  // by the offset to read

  public:
    /// Fetches that no longer wait, and can no longer be cancelled. A callback may wait again, so
    /// the caller collects them here and calls run() once its own state is consistent.
    class Woken {
      public:
        /// Calls them back in offset order.
        void run();

      private:
        friend class DelayedFetches;
        Fetches fetches_;
    };

    /// `committed`: a read_committed fetch. Returns a key for cancel(), never 0.
    uint64_t add(base::Offset, base::Function<void()> wake, bool committed);
    /// Does nothing if the fetch was already woken or cancelled.
    void cancel(uint64_t key);
    bool has_committed() const { return !committed_.empty(); }

    /// Wakes the read_uncommitted fetches that wait for a lower offset.
    void wake_uncommitted(base::Offset high_watermark, Woken& out) {
        wake_below(high_watermark, uncommitted_, out);
    }
    /// Wakes the read_committed fetches that wait for a lower offset.
    void wake_committed(base::Offset last_stable_offset, Woken& out) {
        wake_below(last_stable_offset, committed_, out);
    }
    void wake_all(Woken&);

  private:
    struct Position {
        Fetches* in;
        Fetches::iterator at;
    };

    void wake_below(base::Offset end, Fetches&, Woken&);

    Fetches uncommitted_;
    Fetches committed_;
    absl::flat_hash_map<uint64_t, Position> positions_;  // by key
    uint64_t last_key_ = 0;
};

}  // namespace replication

#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "cli/lab/checker/trace.h"

namespace lab {

/// The rules about a run's share group, which has a dead-letter topic. A member has one request in
/// flight, and acknowledges what it has acquired before it fetches again.
///
/// A response may arrive long after it was sent, so a delivery counts as later than an event only
/// if its request began after that event.
class QueueChecks {
  public:
    void set_delivery_limit(int64_t limit) { delivery_limit_ = limit; }
    /// The ops from share_fetch to queue_finished.
    void take(Trace&, const Event&);
    /// After judge(): what was drained is known.
    void judge(Trace&);
    /// After judge(): the late acknowledgements that may have been below the start offset.
    uint64_t exempt() const { return exempt_; }

  private:
    /// The position of an event in the history. 0: none.
    using Step = uint64_t;

    /// A delivery that its member has not acknowledged yet.
    struct Hold {
        uint32_t process = 0;
        Step since = 0;
        Step acknowledging = 0;
        int64_t other_holder = -1;  // a process that acquired the record in between
    };
    struct QueuedRecord {
        Key value = 0;
        Step completed = 0;  // when an accept or reject was confirmed
        Step exhausted = 0;  // when the release of the last permitted delivery was confirmed
        int32_t releases = 0;
        uint16_t completion_attempts = 0;  // accepts and rejects that were sent
        bool may_be_accepted = false;
        bool dead_letter = false;
        std::vector<Hold> holds;
    };
    /// An acknowledgement that succeeded after another member had acquired or completed the record.
    /// That is correct only below the start offset, where Kafka ignores acknowledgements.
    struct LateAcknowledgement {
        Event event;
        Step confirmed = 0;
        bool may_be_completed = false;  // by another accept or reject
        std::string detail;
    };
    struct Queue {
        absl::flat_hash_map<base::Offset, QueuedRecord> records;
        base::Offset finished_from = 0, finished_until = 0;
        std::vector<LateAcknowledgement> late;
    };

    void acquire(Trace&, const Event&, QueuedRecord&);
    void acknowledge(Trace&, const Event&, QueuedRecord&);
    void report_late_in_flight(Trace&, const Event& delivery, Step requested);
    void judge_late(Trace&, const Queue&);

    Step step_ = 0;
    uint64_t exempt_ = 0;
    int64_t delivery_limit_ = INT32_MAX;
    std::map<uint32_t, Queue> queues_;  // by partition
    std::map<uint32_t, Step> fetches_;  // when each process began its last one
};

}  // namespace lab

#pragma once
#include <string>
#include <utility>

#include "common/kafka/errors.h"
#include "replication/delayed_fetches.h"
#include "replication/delayed_writes.h"

namespace replication {

/// All requests that wait in one partition.
class DelayedRequests {
  public:
    /// Requests that no longer wait. Their callbacks run last, as they may append and watch again.
    struct Ready {
        DelayedWrites::Completed writes;
        DelayedFetches::Woken fetches;

        void run() {
            writes.run();
            fetches.run();
        }
    };

    /// Fails the writes, and wakes the fetches.
    void fail_all(kafka::ErrorCode code, const std::string& why, Ready& ready) {
        produces.fail_all({code, why}, ready.writes);
        // An ISR that has become too small fails only produces; a deletion keeps waiting.
        if (code != kafka::ErrorCode::not_enough_replicas_after_append)
            deletions.fail_all({code, why}, ready.writes);
        fetches.wake_all(ready.fetches);
    }
    /// Wakes the fetches when the replica begins to serve. That may be later than the change of its
    /// role: a follower serves only once its leader has accepted it.
    void set_served(bool served) {
        if (std::exchange(served_, served) || !served) return;
        Ready ready;
        fetches.wake_all(ready.fetches);
        ready.run();
    }

    DelayedWrites produces;
    DelayedWrites deletions;  // each waits for the new log start offset
    DelayedFetches fetches;

  private:
    bool served_ = false;
};

}  // namespace replication

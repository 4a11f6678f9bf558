#pragma once
#include "common/base/function.h"
#include "common/kafka/errors.h"
#include "services/share/types.h"

namespace io {
class Shard;
}

namespace share {

/// Access to the durable state of share partitions, from any shard of any broker.
///
/// A call finds the key's coordinator, creates `__share_group_state` on first use, and retries
/// while the coordinator moves or loads, for up to `share.coordinator.write.timeout.ms`. It must be
/// made on the shard `from`. The reply runs there exactly once, and never inside the call. The
/// calls of one turn of the event loop are batched, so callers need not batch. Concurrent calls may
/// be applied in any order. Success means that the result is committed.
///
/// These errors are final:
/// - `fenced_leader_epoch`: a newer leader of the topic partition has read the state.
/// - `fenced_state_epoch`: the state has been initialized again since the caller read it.
/// - `invalid_request`: the state is not initialized or was deleted, or the request is malformed
///   or exceeds a limit.
/// - `unknown_topic_or_partition`: the topic partition does not exist.
///
/// `coordinator_not_available` is the only other error: the call timed out, or the broker is
/// stopping. **The outcome is then unknown.** The request was applied entirely or not at all, and
/// may still be applied, even after later calls. But a write is never applied after a read with a
/// higher leader epoch, or after an initialization with another state epoch.
///
/// A final error, too, may follow an attempt of the same call that was applied and whose response
/// was lost. So after any error the next read may or may not show the change.
class StateClient {
  public:
    /// The code is `none` on success.
    using Done = base::Function<void(kafka::Error)>;

    virtual ~StateClient() = default;

    virtual void initialize(io::Shard& from, InitializeRequest, Done) = 0;
    virtual void read(io::Shard& from, ReadRequest,
                      base::Function<void(kafka::Outcome<State>)>) = 0;
    virtual void write(io::Shard& from, WriteRequest, Done) = 0;
    /// Succeeds if there is no state, also if the topic no longer exists.
    virtual void remove(io::Shard& from, DeleteRequest, Done) = 0;
    /// A share partition that is not initialized has a default StateSummary.
    virtual void summarize(io::Shard& from, SummaryRequest,
                           base::Function<void(kafka::Outcome<StateSummary>)>) = 0;
};

}  // namespace share

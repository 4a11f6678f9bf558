#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/requests/append.h"
#include "broker/requests/call.h"
#include "broker/requests/leader_watch.h"
#include "broker/requests/planned_moves.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/metadata/delta.h"

namespace broker {

/// A batch without a producer id, which its client is authorized to write.
struct ForwardedBatch {
    base::TopicPartition partition;
    int16_t acks = -1;
    std::chrono::milliseconds timeout{0};
    ClientKey client = 0;
    base::MutableView bytes;
    std::shared_ptr<const void> owner;  // of `bytes`; may be released on any thread
};

/// Forwards the batches that still reach this broker after a planned move
/// (docs/decisions/0052-the-previous-leader-forwards-produces.md).
class ProduceForwarding {
  public:
    using Done = base::Function<void(AppendOutcome)>;
    /// Has another broker append the batch. `done` runs on that shard, with NETWORK_EXCEPTION if
    /// the call fails.
    using Send =
        base::Function<void(io::Shard&, base::BrokerId leader, const ForwardedBatch&, Done) const>;
    /// How long a batch is retried while the new leader has yet to take over.
    static constexpr std::chrono::milliseconds retry_timeout{3000};

    /// `locals` is indexed by shard, and must outlive this object.
    ProduceForwarding(const Settings&, const std::vector<std::unique_ptr<Local>>& locals, Send);

    /// Must be called before the shards get the image. Takes effect on each shard before anything
    /// that the caller posts there later.
    void on_metadata(const metadata::Image&, const metadata::Delta&);
    /// Used only on that shard.
    PlannedMoves& moves(const io::Shard& shard) { return moves_[shard.index()]; }

    /// Whether to forward the call's batch, which was rejected with NOT_LEADER_OR_FOLLOWER.
    bool should_forward(const Call&, const base::TopicPartition&);
    /// The earlier requests of the call's connection must have finished, and no later one may start
    /// until `done` has run, on the call's shard. If forwarding fails, the outcome is
    /// NOT_LEADER_OR_FOLLOWER, and the batch may be in the log all the same.
    void forward(CallPtr, ForwardedBatch, Done);
    /// Drops the batches in flight without an outcome. Thread-safe.
    void stop() { watch_.stop(); }

  private:
    class Transfer;

    bool is_allowed(const Call&, const base::TopicPartition&);

    const Settings& settings_;
    const std::vector<std::unique_ptr<Local>>& locals_;
    const Send send_;
    std::vector<PlannedMoves> moves_;  // by shard
    LeaderWatch watch_;
};

}  // namespace broker

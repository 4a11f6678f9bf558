#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/function.h"
#include "services/coordination/partition_coordinator.h"
#include "services/share/state/environment.h"
#include "services/share/state/table.h"

namespace share::state {

using Reply = base::Function<void(Response)>;

/// Coordinates the share partitions of one partition of __share_group_state. It is the shell of
/// Table, and carries out its effects. Replies run on the shard, possibly inside the call.
class Coordinator final : public coordination::PartitionCoordinator {
  public:
    Coordinator(int32_t index, std::unique_ptr<coordination::CoordinatorLog>, io::Shards&,
                const Config&, const Environment&, base::InstantMs broker_start);

    void submit(const Request&, Reply);
    /// Deletes the state of topics that no longer exist.
    void topics_deleted();

  private:
    class Records;

    void unload(kafka::ErrorCode reason) override;
    std::unique_ptr<coordination::ReplayBuffer> new_replay_buffer() override;
    std::optional<std::string> resume(const Load&, const std::string&) override { return {}; }
    void serve(const Load&) override;
    SweepStep sweep(const std::string& from) override;
    void flush() override;
    void persisted(WriteId, kafka::ErrorCode) override;
    void on_timer() override;

    /// The error that keeps a request from being passed to the table, if any.
    kafka::ErrorCode refusal(const Request&) const;
    void carry_out(Effects&&);
    void arm();

    const Config config_;
    const Environment& environment_;
    std::unique_ptr<Table> table_;
    std::map<RequestId, Reply> replies_;
    RequestId last_request_ = 0;
    std::deque<std::pair<WriteId, EncodedRecord>> unflushed_;
    std::map<WriteId, base::Offset> appended_;  // the base offsets of their batches
    // Not reset by a leader change: frequent ones would let the log grow without bound.
    base::InstantMs sweep_at_;
    base::InstantMs prune_at_;
};

}  // namespace share::state

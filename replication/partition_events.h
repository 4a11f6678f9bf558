#pragma once
#include <optional>
#include <string>
#include <vector>

#include "replication/replica/replica.h"
#include "storage/log.h"

namespace replication {

/// Writes the log messages about a partition's roles, its ISR and its truncations. It only refers
/// to the log and the replica, and is cheap to copy.
class PartitionEvents {
  public:
    PartitionEvents(const storage::Log& log, const replica::Replica& replica)
        : log_(log), replica_(replica) {}

    /// The prefix of each message, like [orders-3 epoch 7].
    std::string label() const;
    void log_role(const std::optional<replica::Predecessor>&) const;
    void log_isr(const std::vector<replica::IsrChange>&) const;
    void log_proposal(const replica::Proposal&) const;
    void log_reply(base::BrokerId follower, const replica::AttachReply&) const;
    /// The log held offsets from `start` to before `end`. A replica without a role truncates
    /// either to agree with the tier, or because `link` was reversed.
    void log_cut(const replica::Cut&, base::Offset start, base::Offset end, bool is_at_tier_end,
                 const std::string& link) const;

  private:
    const storage::Log& log_;
    const replica::Replica& replica_;
};

}  // namespace replication

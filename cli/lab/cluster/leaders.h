#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/lab/report/run.h"

namespace lab {

/// A partition's state as a broker reports it.
struct PartitionState {
    int32_t leader = -1;
    int32_t epoch = -1;  // the leader epoch; -1: the broker does not report it
    std::vector<int32_t> replicas;
    std::vector<int32_t> in_sync;  // sorted

    bool operator==(const PartitionState&) const = default;
};

/// Picks the state with the newest epoch, preferring the leader's own report, as the leader learns
/// of changes first. Without any report the partition has no leader.
PartitionState newest_state(const std::map<int32_t, const PartitionState*>& by_broker);

bool all_in_sync(const std::vector<PartitionState>&);
bool all_led(const std::vector<PartitionState>&);
/// Whether these brokers are in no ISR, and so lead nothing. Leaderless partitions are ignored, as
/// they keep their last ISR.
bool are_out(const std::vector<int32_t>& brokers, const std::vector<PartitionState>&);
/// Whether some partition has lost one of these brokers, as its leader or from its ISR.
bool has_lost_any(const std::vector<int32_t>& brokers, const std::vector<PartitionState>& before,
                  const std::vector<PartitionState>& now);
/// Whether some partition lost one of these brokers for a while, and all replicas are in sync
/// again, as when a supervisor quickly restarts a killed broker. `since` has each partition's
/// states after `before`, in order.
bool have_restarted(const std::vector<int32_t>& brokers, const std::vector<PartitionState>& before,
                    const std::vector<std::vector<PartitionState>>& since);
/// The number of partitions that each broker leads; 0 for a broker that only has follower replicas.
std::map<int32_t, int> leader_counts(const std::vector<PartitionState>&);
/// Whether more than half of `all` are among `some`.
bool is_majority(const std::vector<int32_t>& some, const std::vector<int32_t>& all);

/// Finds partitions that stay without a leader although a majority with their data runs.
class LeaderlessTimer {
  public:
    /// Far longer than an election takes, as the machine may be busy.
    static constexpr int max_seconds = 30;

    /// `healthy`: those of `brokers` that run with their data and without a fault.
    void observe(double now, const std::vector<PartitionState>&,
                 const std::vector<int32_t>& healthy, const std::vector<int32_t>& brokers);
    /// Call this before a period without observations.
    void reset() { since_.clear(); }
    /// A description of the first such partition, or empty.
    const std::string& finding() const { return finding_; }

  private:
    std::map<size_t, double> since_;  // by partition
    std::string finding_;
};

}  // namespace lab

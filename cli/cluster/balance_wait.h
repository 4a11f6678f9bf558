#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/cluster/balance.h"
#include "cli/cluster/look.h"

namespace cli {

/// Decides from successive statuses of the balancer whether a wait is over, or has failed.
class BalanceWatch {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// Stalls often end within seconds, as when a broker restarts or a load report arrives.
    static constexpr std::chrono::seconds stall_timeout{10};

    /// Both return kFailedPrecondition if the balancer is off or the stall lasts.
    base::Result<Left> until_balanced(const BalanceStatus&, Time now);
    /// `replicas` is the number on these brokers according to Metadata. It may omit topics that the
    /// user can't see, so the status must agree that none is left.
    base::Result<Left> until_empty(const std::vector<int32_t>& brokers, int64_t replicas,
                                   const BalanceStatus&, Time now);

  private:
    base::Status observe(const BalanceStatus&, Time now);
    std::optional<int> percent(const BalanceStatus&) const;

    std::string state_;
    Time idle_since_;  // since the state is `state_`, and nothing moves
    int64_t max_moves_ = 0;
    int64_t max_bytes_ = 0;
};

/// These show their progress, and fail as BalanceWatch and look_until_done() do.
/// Waits until `min_brokers` are in service and the cluster is balanced; returns that status.
base::Result<BalanceStatus> wait_until_balanced(const Common&, std::optional<Deadline> end,
                                                int32_t min_brokers = 0);
/// Waits until these brokers hold no replica.
base::Status wait_until_empty(const Common&, std::optional<Deadline> end,
                              const std::vector<int32_t>& brokers);

}  // namespace cli

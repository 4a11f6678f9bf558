#pragma once
#include <chrono>
#include <map>
#include <set>

#include "common/base/backoff.h"
#include "services/backup/cluster.h"

namespace backup {

/// Between the calls to brokers while commits are held.
inline constexpr base::Backoff kDrainBackoff{1, 16};

/// As Cluster::call(), but an error in the response is kAborted too.
base::Result<kafka::CutBackupResponse> call_broker(Cluster&, base::BrokerId,
                                                   kafka::CutBackupRequest);

/// The transaction coordinators' part in a cut.
class CommitHold {
  public:
    /// The coordinators resume their commits by themselves after `max_hold`.
    CommitHold(Cluster&, const metadata::Image&, std::chrono::milliseconds max_hold);

    /// Returns once no commit is in progress anywhere, a broker has failed, or at the deadline.
    void begin(base::InstantMs deadline);
    void end();
    /// The partitions of __transaction_state that had a commit in progress after begin(), or have
    /// not held their commits until end().
    const std::set<int32_t>& unsettled() const { return unsettled_; }

  private:
    /// Adds the coordinators that no response lists to `unsettled_`. False if a call has failed.
    bool send(kafka::CutBackupRequest::Action);

    Cluster& cluster_;
    const base::Uuid id_;
    const std::chrono::milliseconds max_hold_;
    std::map<base::BrokerId, std::set<int32_t>> coordinators_;
    std::set<int32_t> unsettled_;
};

}  // namespace backup

#pragma once
#include <memory>

#include "broker/membership/directories.h"
#include "broker/membership/recovery_plan.h"
#include "broker/settings.h"
#include "common/base/status.h"
#include "storage/store/store.h"

namespace broker {

/// Fails for root if another user owns the path, as the node could not read the new files.
base::Status check_store_owner(const std::string& path);

/// Queries the other nodes from a process that is no node. Blocks.
base::Result<JoinReplies> probe_peers(const Settings&, const raft::Member& self,
                                      const raft::Configuration& logged);

/// The metadata log of a node that is not running, for a forced recovery. Holds the locks of the
/// node's directories. All methods block.
class StoppedNode {
  public:
    /// kFailedPrecondition if the node runs, or has no metadata.
    static base::Result<std::unique_ptr<StoppedNode>> open(const Settings&);

    const Survivor& survivor() const { return survivor_; }
    /// Queries the other nodes.
    base::Result<RecoveryPlan> plan() const;
    /// Makes this node the only voter, unless the plan has a refusal.
    base::Status recover(const RecoveryPlan&);
    /// Lets the next start discard the metadata log, although the recovered quorum lacks a part of
    /// it. The node must have been superseded.
    base::Status allow_rejoin();

  private:
    explicit StoppedNode(Settings settings) : settings_(std::move(settings)) {}
    base::Status load();

    const Settings settings_;
    std::shared_ptr<io::Disk> disk_;
    std::unique_ptr<Directories> directories_;
    std::unique_ptr<storage::Store> store_;
    Survivor survivor_;
};

}  // namespace broker

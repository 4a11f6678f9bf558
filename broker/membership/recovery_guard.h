#pragma once
#include <functional>
#include <map>
#include <string>

#include "broker/settings.h"
#include "common/base/status.h"
#include "controller/quorum/log_store.h"
#include "controller/quorum/rows.h"
#include "controller/rpc/client.h"

namespace broker {

/// Keeps this node out of a quorum that a forced recovery has replaced, and moves it to the new
/// one. After check_at_start(), it is used on the member's home shard.
class RecoveryGuard {
  public:
    RecoveryGuard(const Settings& settings, storage::Store& store)
        : settings_(settings), store_(store) {}

    /// Queries the peers before Raft starts. If there was a recovery, blocks until the new quorum
    /// has a leader, and replaces `opened` with the empty log of a new member. kFailedPrecondition
    /// if that could lose metadata; kCancelled once `stopping`.
    base::Status check_at_start(quorum::LogStore::Opened& opened, io::Shard& home,
                                const controller::rpc::ClientOptions&,
                                const std::function<bool()>& stopping);

    /// Handles the response of a peer of this cluster. After an error the process must end:
    /// kAborted if this node's quorum has been replaced.
    base::Status observe(const controller::rpc::JoinReply&, bool log_is_empty);
    /// The cause and the remedy if so many voters run with new disks that the rest are no majority;
    /// otherwise empty.
    std::string lost_majority(const raft::Configuration&) const;

    const raft::Recovery& current() const { return row_.current; }
    /// Whether the replicas on disk predate the recovered metadata.
    bool rejoining() const { return row_.rejoining; }
    base::Status finish_rejoin();

  private:
    base::Status await_new_quorum(const quorum::LogStore::Opened&, controller::rpc::Client&,
                                  io::Shard& home, const std::function<bool()>& stopping);
    base::Status save_latest(const raft::Recovery&);

    const Settings& settings_;
    storage::Store& store_;
    quorum::rows::Recovery row_;
    std::map<int32_t, raft::Member> blank_peers_;  // by id: their metadata logs are empty
};

}  // namespace broker

#pragma once
#include <optional>
#include <string>
#include <vector>

#include "broker/membership/peer_query.h"
#include "common/base/status.h"
#include "common/metadata/image.h"
#include "controller/quorum/rows.h"

namespace broker {

/// A stopped node's metadata log, up to its last entry.
struct Survivor {
    raft::Member self;
    raft::SnapshotInfo end;
    metadata::ImagePtr image;
    quorum::rows::Recovery recovery;
};

/// The effects and possible losses of a forced recovery from a survivor.
struct RecoveryPlan {
    enum class PeerState : uint8_t {
        unknown,  // no response, or one of an older release or another cluster
        empty,    // it has no metadata
        covered,  // the survivor has all of its metadata
        ahead,    // it has newer metadata
    };
    struct Peer {
        int32_t id = -1;
        bool voter = false;
        PeerState state = PeerState::unknown;
        std::optional<raft::Position> last = {};
        std::string why_unknown = {};
    };

    int32_t number = 0;  // of the recovery
    std::vector<Peer> peers;
    /// Partitions ("orders-3") by their replicas on the nodes that are known to have survived.
    size_t in_sync = 0;
    std::vector<std::string> out_of_sync;
    std::vector<std::string> without_replica;
    /// kFailedPrecondition if the recovery is unnecessary, or another node is a better survivor.
    base::Status refusal;
};

RecoveryPlan plan_recovery(const Survivor&, const JoinReplies& peers);

}  // namespace broker

#pragma once
#include "common/base/status.h"
#include "common/base/uuid.h"
#include "controller/quorum/wire.h"
#include "controller/raft/configuration.h"
#include "controller/raft/types.h"

namespace quorum {

/// Who may speak to this node, and where they listen.
struct Roster {
    /// Member → HOST:PORT. This node may be among them: it is passed over.
    raft::Configuration::Members members;
    /// Whoever knows this node's id and incarnation may speak too, and is answered at the address
    /// that it gives. For a node that has no configuration yet, and for one that has heard no
    /// leader for long: the leader may be one that joined meanwhile, in a configuration that only
    /// the leader can send here (Raft thesis §4.1).
    bool open = false;
    /// Who does not support them may not speak: what it decides, votes for or acknowledges rests on
    /// records that it does not understand.
    metadata::Levels levels = {};
    /// The leader may always speak, and is reached at the address in its hello. It may have joined
    /// or moved in entries that it has yet to send here.
    std::optional<raft::Member> leader = std::nullopt;
};

/// Whether a stream that begins with `hello` is let in by the node `self` of `cluster`; the
/// protocol version that it keeps to.
///   kFailedPrecondition  no common protocol version, another cluster, levels that the sender does
///                        not support, or meant for another node
///   kAborted             `self` or the sender is known to the other side by another incarnation
///   kPermissionDenied    not in the roster
base::Result<uint32_t> admits(const Roster&, const base::Uuid& cluster, const raft::Member& self,
                              const Hello& hello);

}  // namespace quorum

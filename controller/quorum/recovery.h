#pragma once
#include <string>

#include "common/base/status.h"
#include "common/metadata/image.h"
#include "controller/quorum/rows.h"
#include "storage/store/store.h"

// The stored side of a forced recovery. Each change is one synced write.
namespace quorum {

/// All defaults if this node has heard of no recovery.
base::Result<rows::Recovery> load_recovery(const storage::Store&);
base::Status save_recovery(storage::Store&, const rows::Recovery&);

/// `founder` is the only voter. Each other node has a placeholder that no disk matches, so it gets
/// nothing until it joins as a new member. A former voter then gets its vote back.
raft::Configuration recovered_configuration(const raft::Configuration& old,
                                            const raft::Member& founder,
                                            const std::string& address);

/// Replaces the metadata log with a snapshot of `image`, owned by the recovery's founder. An open
/// LogStore must not be used afterwards.
base::Status write_recovered_log(storage::Store&, const raft::Recovery&,
                                 const metadata::Image& image, const raft::Configuration&);

/// The same with an empty log, of a new member that waits to be added to the recovered quorum.
base::Status write_rejoining_log(storage::Store&, const raft::Recovery&, const rows::Member&);

}  // namespace quorum

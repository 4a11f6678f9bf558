#pragma once
#include <functional>

#include "common/base/status.h"
#include "controller/quorum/log_store.h"

// Reads a metadata log to its end while Raft is not running. Uncommitted entries are included.
namespace quorum {

/// Visits the entries after the snapshot in order, until `visit` fails.
base::Status for_each_entry(const LogStore::Opened&,
                            const std::function<base::Status(const raft::Entry&)>& visit);

/// The position of the last entry, and the configuration there.
base::Result<raft::SnapshotInfo> log_end(const LogStore::Opened&);

/// The metadata after the last entry.
base::Result<metadata::ImagePtr> image_at_end(const LogStore::Opened&);

}  // namespace quorum

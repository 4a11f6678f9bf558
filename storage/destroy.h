#pragma once
#include <span>
#include <vector>

#include "common/base/status.h"
#include "storage/log.h"

namespace storage {

/// Removes the directories and rows of deleted partitions in one log directory, with hardly more
/// syncs than one partition needs. The logs must be closed. After a crash or an error, each log is
/// either unchanged or still has its directory, and the call must be repeated.
/// Returns one status per log, in order. A failure to remove one log's files does not affect the
/// others.
std::vector<base::Status> destroy_logs(std::span<const Log::Place>);

/// Adds deletions of all of a log's rows to `rows`. Adds nothing on error.
base::Status remove_rows(const Log::Place&, WriteBatch& rows);

}  // namespace storage

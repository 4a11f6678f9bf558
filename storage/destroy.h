#pragma once
#include <span>
#include <vector>

#include "base/status.h"
#include "storage/log.h"

namespace storage {

/// Log::destroy for many logs of one log directory, with hardly more syncs than for one. The
/// outcome of each, in their order: one whose files can't be removed does not keep the others.
std::vector<base::Status> destroy_logs(std::span<const Log::Place>);

}  // namespace storage

#pragma once
#include <memory>
#include <string>

#include "common/io/object/store.h"
#include "common/io/shard.h"

namespace io::object {

/// Keeps each object as a file below `root`. It never creates `root`, which may be a mount that is
/// missing: calls then fail with kUnavailable. They run on the pool of `threads`, whose work the
/// store must outlive.
std::unique_ptr<Store> folder_store(std::string root, Shards& threads);

}  // namespace io::object
